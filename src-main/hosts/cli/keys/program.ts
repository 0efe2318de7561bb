/** The words after `raftdeck keys`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { EXPORT_FORMATS, IMPORT_FORMATS } from '../../../contract/keys/file-formats.ts';
import { addCredentials, DATA_DIR_HELP, folder, integer, nonEmpty } from '../options.ts';
import type { Output } from '../output.ts';
import type { ExportFlags, ImportFlags } from './files.ts';
import type { HistoryFlags, RestoreFlags } from './history.ts';
import type { ManyFlags, RenameFlags } from './many.ts';
import type { OperationFlags } from './operations.ts';
import type { PutFlags } from './put.ts';
import type { GetFlags, ListFlags, SearchFlags } from './read.ts';
import type { Piece } from './scope.ts';

const KEYS_HELP = `
Without --cluster or an address it is about the only cluster that the app knows. Addresses, users and
certificates are taken from etcdctl's variables, too: ETCDCTL_ENDPOINTS, ETCDCTL_USER, ETCDCTL_PASSWORD,
ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY.

Examples:
  raftdeck keys list /app/
  raftdeck keys get /app/config --cluster dev
  raftdeck keys put /app/config < config.json
  raftdeck keys search --values password
  raftdeck keys copy --prefix /app/ --to /backup/ --dry-run
  raftdeck keys delete --prefix /backup/ --yes
  raftdeck keys export --prefix /app/ -o app.jsonl
  raftdeck keys undo b3                               what was copied, moved, deleted or imported

Exit codes: 0 every key is as asked, 1 failure or keys left alone, 2 wrong usage.`;

const KEY_HELP = 'its whole name';
const OPERATION_HELP = 'as raftdeck keys operations shows it, e.g. b12';
const PREFIX_HELP = 'only keys that begin with this';
const revision = integer(0, Number.MAX_SAFE_INTEGER);
const count = integer(1, Number.MAX_SAFE_INTEGER);

type Report = (exitCode: number) => void;

export function addKeys(program: Command, output: Output, report: Report): void {
  const keys = program
    .command('keys')
    .description('read, write, copy, move, delete, save and restore keys of any cluster')
    .addHelpText('after', KEYS_HELP);
  addReaders(keys, output, report);
  addWriters(keys, output, report);
  addMany(keys, output, report);
  addFiles(keys, output, report);
  addOperations(keys, output, report);
}

function addReaders(keys: Command, output: Output, report: Report): void {
  const load = () => import('./read.ts');
  ranged(common(keys.command('list')))
    .description('the names of keys, in their order')
    .argument('[prefix]', PREFIX_HELP)
    .option('--limit <n>', 'no more than so many', count)
    .option('--rev <revision>', 'as of this revision', revision)
    .option('--deleted', 'keys that were deleted and can be restored, newest first')
    .action(async (prefix: string | undefined, flags: ListFlags) => {
      report(await (await load()).listKeys(prefix, flags, output));
    });
  common(keys.command('get'))
    .description('the value of a key')
    .argument('<key>', KEY_HELP, nonEmpty)
    .option('--rev <revision>', 'as of this revision', revision)
    .option('--raw', 'its bytes alone, without a line break behind them')
    .action(async (key: string, flags: GetFlags) => {
      report(await (await load()).getKey(key, flags, output));
    });
  ranged(common(keys.command('search')))
    .description('keys whose name has a text in it')
    .argument('<text>', 'what to look for')
    .argument('[prefix]', PREFIX_HELP)
    .option('--values', 'look into the values as well')
    .option('--regex', 'the text is a regular expression')
    .option('-i, --ignore-case', 'take capital and small letters for the same')
    .option('--rev <revision>', 'as of this revision', revision)
    .action(async (text: string, prefix: string | undefined, flags: SearchFlags) => {
      report(await (await load()).searchKeys(text, prefix, flags, output));
    });
  common(keys.command('history'))
    .description('what a key was, newest first')
    .argument('<key>', KEY_HELP, nonEmpty)
    .option('--limit <n>', 'no more than so many versions (default: 20)', count)
    .action(async (key: string, flags: HistoryFlags) => {
      const { keyHistory } = await import('./history.ts');
      report(await keyHistory(key, flags, output));
    });
}

function addWriters(keys: Command, output: Output, report: Report): void {
  common(keys.command('put'))
    .description('write a key')
    .argument('<key>', KEY_HELP, nonEmpty)
    .argument('[value]', 'what it gets (default: what is read from standard input)')
    .option('--lease <id>', 'put it on this lease, or on none (default: it keeps its lease)', lease)
    .option(
      '--if-rev <revision>',
      'only if it was last written at this one; 0: if it is new',
      revision,
    )
    .action(async (key: string, value: string | undefined, flags: PutFlags) => {
      const { putKey } = await import('./put.ts');
      report(await putKey(key, value, flags, output));
    });
  common(keys.command('restore'))
    .description('bring back a deleted key, or an older value')
    .argument('<key>', KEY_HELP, nonEmpty)
    .option('--rev <revision>', 'as it was then (default: before it was deleted)', revision)
    .option('--dry-run', 'only say what would be done')
    .action(async (key: string, flags: RestoreFlags) => {
      const { restoreKey } = await import('./history.ts');
      report(await restoreKey(key, flags, output));
    });
}

function addMany(keys: Command, output: Output, report: Report): void {
  const load = () => import('./many.ts');
  for (const kind of ['copy', 'move'] as const) {
    many(keys.command(kind))
      .description(`${kind} keys to names that begin with something else`)
      .requiredOption('--to <prefix>', 'what their names are to begin with')
      .option('--from <prefix>', 'what --to replaces (default: the folder or key that is named)')
      .option('--overwrite', 'replace keys that are there')
      .action(async (words: string[], flags: RenameFlags) => {
        report(await (await load()).renameKeys(kind, words, flags, output));
      });
  }
  many(keys.command('delete'))
    .description('delete keys')
    .option('--yes', 'do not ask before more than one is deleted')
    .action(async (words: string[], flags: ManyFlags) => {
      report(await (await load()).deleteKeys(words, flags, output));
    });
  many(keys.command('lease').argument('<id>', 'id of a lease, or none', lease))
    .description('put keys on a lease, or take them off theirs')
    .action(async (id: string | null, words: string[], flags: ManyFlags) => {
      report(await (await load()).leaseKeys(id, words, flags, output));
    });
}

function addFiles(keys: Command, output: Output, report: Report): void {
  const load = () => import('./files.ts');
  const exported = new Option('--format <format>', 'default: as the file is called, else jsonl');
  const imported = new Option('--format <format>', 'what the file is (default: its content tells)');
  scoped(common(keys.command('export')))
    .description('write keys with their values to a file (default: all keys)')
    .option('-o, --output <file>', 'a new file (default: standard output)', nonEmpty)
    .addOption(exported.choices(EXPORT_FORMATS))
    .option('--rev <revision>', 'as of this revision', revision)
    .action(async (words: string[], flags: ExportFlags) => {
      report(await (await load()).exportKeys(words, flags, output));
    });
  common(keys.command('import'))
    .description('write the keys of a file')
    .argument(
      '[file]',
      'a file of keys in any supported format (default: standard input)',
      nonEmpty,
    )
    .addOption(imported.choices(IMPORT_FORMATS))
    .option('--to <prefix>', 'put this before the name of each key')
    .option('--skip-faults', 'write the rest of a file with faults')
    .option('--overwrite', 'replace values that are there')
    .option('--except <key>', 'for this key the other way round; may be repeated', severalKeys)
    .option('--dry-run', 'only say what would be done')
    .action(async (file: string | undefined, flags: ImportFlags) => {
      report(await (await load()).importKeys(file, flags, output));
    });
}

function addOperations(keys: Command, output: Output, report: Report): void {
  const load = () => import('./operations.ts');
  common(keys.command('operations'))
    .description('what was done to many keys at once')
    .argument('[id]', 'name the keys that this one left alone')
    .action(async (id: string | undefined, flags: OperationFlags) => {
      report(await (await load()).listOperations(id, flags, output));
    });
  common(keys.command('cancel'))
    .description('end the one that runs where it can go on')
    .argument('[id]', 'only if it is this one')
    .action(async (id: string | undefined, flags: OperationFlags) => {
      report(await (await load()).cancelOperation(id, flags, output));
    });
  common(keys.command('undo'))
    .description('put back what such an operation changed')
    .argument('<id>', OPERATION_HELP)
    .action(async (id: string, flags: OperationFlags) => {
      report(await (await load()).undoOperation(id, flags, output));
    });
  common(keys.command('go-on'))
    .description('do the rest of one that ended early')
    .argument('<id>', OPERATION_HELP)
    .action(async (id: string, flags: OperationFlags) => {
      report(await (await load()).goOn(id, flags, output));
    });
  common(keys.command('put-away'))
    .description('forget one, and the way back')
    .argument('<id>', OPERATION_HELP)
    .action(async (id: string, flags: OperationFlags) => {
      report(await (await load()).putAway(id, flags, output));
    });
}

/** How a cluster is named and reached, and how bytes are written. */
function common(command: Command): Command {
  const endpoints = new Option('--endpoints <list>', 'addresses of any etcd, with commas between');
  command
    .option('--cluster <cluster>', 'id or name of a cluster of the app', nonEmpty)
    .addOption(endpoints.argParser(nonEmpty).conflicts('cluster'));
  return addCredentials(command)
    .option('--confirm <name>', 'name of the cluster, where it is guarded')
    .option('--escapes', 'keys and values are written with \\n, \\t, \\\\ and \\xNN')
    .option('--json', 'print JSON, as in exported files')
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .allowExcessArguments(false);
}

/** Keys, folders and ranges. */
function scoped(command: Command): Command {
  return ranged(command)
    .argument('[keys...]', 'whole names of keys')
    .option('--prefix <prefix>', 'all keys that begin with this; may be repeated', several)
    .option('--all', 'all keys there are');
}

function many(command: Command): Command {
  return scoped(common(command)).option('--dry-run', 'only say what would be done');
}

function several(value: string, before: string[] = []): string[] {
  return [...before, value];
}

function severalKeys(value: string, before?: string[]): string[] {
  return several(nonEmpty(value), before);
}

/** The command is made anew for each run, so that what is collected here is of one run. */
function ranged(command: Command): Command {
  const pieces: Piece[] = [];
  return command
    .option('--start <key>', 'keys from this one on', (start) => {
      pieces.push({ start });
      return pieces;
    })
    .option(
      '--end <key>',
      'until this one, without it; belongs to the --start before it',
      (end) => {
        const piece = pieces.at(-1);
        if (piece === undefined || piece.end !== undefined) {
          throw new InvalidArgumentError('It must not come before its --start.');
        }
        piece.end = end;
        return end;
      },
    );
}

function lease(value: string): string | null {
  if (value === 'none') return null;
  if (/^[0-9a-f]{1,16}$/.test(value)) return value;
  throw new InvalidArgumentError('It must be an id in hex, as etcdctl prints it, or none.');
}
