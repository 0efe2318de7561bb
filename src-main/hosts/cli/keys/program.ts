/** Defines the subcommands and flags of `raftdeck keys`. */

import { type Command, InvalidArgumentError, Option } from 'commander';
import { EXPORT_FORMATS } from '#contract/keys/file-formats.ts';
import { parseLeaseId } from '#contract/leases/lease-id.ts';
import { MAX_USAGE_ENTRIES, USAGE_ORDERS } from '#contract/storage/usage.ts';
import type { Actions } from '../actions.ts';
import { addConnection, ESCAPES_HELP, integer, nonEmpty, severalNonEmpty } from '../options.ts';
import { UsageError } from '../output/output.ts';
import { addSnapshotFlag } from '../program-open.ts';
import type { BulkFlags, RenameFlags } from './bulk/bulk-commands.ts';
import { decoding } from './decode-options.ts';
import { addChanges, addRevert } from './program-changes.ts';
import { defineDiff, withFileFormat, withSecondCluster } from './program-diff.ts';
import { addManifests } from './program-manifests.ts';
import { addWatch } from './program-watch.ts';
import type { GetFlags } from './read.ts';
import type { Piece } from './scope.ts';

const KEYS_HELP = `
Without --cluster or --endpoints, commands use the only saved cluster. They also read etcdctl's
variables: ETCDCTL_ENDPOINTS, ETCDCTL_USER, ETCDCTL_PASSWORD, ETCDCTL_CACERT, ETCDCTL_CERT and
ETCDCTL_KEY.

--endpoints also takes zookeeper://host:2181[/chroot] and consul://host:8500[?dc=name], which can be
read, compared and copied from. Log in with --user and ZOOKEEPER_PASSWORD, or with CONSUL_HTTP_TOKEN.
Consul's TLS and token variables apply, and consul:// alone stands for CONSUL_HTTP_ADDR.

Examples:
  raftdeck keys list /app/
  raftdeck keys get /app/config --cluster dev
  raftdeck keys put /app/config < config.json
  raftdeck keys watch --prefix /app/ --diff
  raftdeck keys search --values password
  raftdeck keys copy --prefix /app/ --to /backup/ --dry-run
  raftdeck keys delete --prefix /backup/ --yes
  raftdeck keys export --prefix /app/ -o app.jsonl
  raftdeck keys changes /app/ --deleted
  raftdeck keys revert 4121..4282 --prefix /app/      revert changes that any client made
  raftdeck keys undo b3                               undo a copy, move, delete, import or revert

Exit codes: 0 success, 1 failure or some keys were skipped, 2 invalid usage.`;

const KEY_HELP = 'the full key';
const NO_DOWNLOAD_HELP = 'skip the check for later deletions if it needs a snapshot';
const OPERATION_HELP = 'an operation id from raftdeck keys operations, e.g. b12';
const DRY_RUN_HELP = 'show what would change, without writing';
const PREFIX_HELP = 'only keys with this prefix';
/** These commands change keys too, so a script can pass --yes to all of them. */
const NEVER_PROMPTING = ['put', 'restore', 'copy', 'move', 'lease', 'undo', 'resume'];
const revision = integer(0, Number.MAX_SAFE_INTEGER);
const count = integer(1, Number.MAX_SAFE_INTEGER);

/** `name` is the subcommand that will run, if that is known. */
export function addKeys(program: Command, actions: Actions, name?: string): void {
  const keys = program
    .command('keys')
    .description('read, write, watch, copy, move, delete, export and restore keys in any cluster')
    .addHelpText('after', KEYS_HELP);
  // The commands that scripts repeat start faster without the others.
  if (name === 'get' || name === 'list') addReaders(keys, actions);
  else if (name === 'put') addWriters(keys, actions);
  else addAll(keys, actions);
  for (const command of keys.commands.filter((one) => NEVER_PROMPTING.includes(one.name()))) {
    command.option('-y, --yes', 'has no effect, because this command does not prompt');
  }
  addSnapshotFlag(keys, ['diff', 'copy']);
  addSnapshotFlag(keys, ['list', 'get', 'search', 'history', 'export', 'usage', 'manifests']);
}

function addAll(keys: Command, actions: Actions): void {
  addReaders(keys, actions);
  addChanges(prefixed(common(keys.command('changes'))), actions);
  defineDiff(prefixed(common(keys.command('diff'))), actions);
  addWatch(scoped(common(keys.command('watch'))), actions);
  addWriters(keys, actions);
  addRevert(common(keys.command('revert')), actions);
  addMany(keys, actions);
  addFiles(keys, actions);
  addManifests(common(keys.command('manifests')), actions);
  addOperations(keys, actions);
}

function addReaders(keys: Command, actions: Actions): void {
  ranged(prefixed(common(keys.command('list'))))
    .description('list keys in sorted order')
    .argument('[prefix]', PREFIX_HELP)
    .option('--limit <n>', 'maximum number of keys', count)
    .option('--rev <revision>', 'read at this revision', revision)
    .option('--deleted', 'list deleted keys that can be restored, newest first')
    .addOption(
      new Option(
        '--one-level',
        'list only the keys and folders directly below the prefix',
      ).conflicts(['deleted', 'start']),
    )
    .addOption(
      new Option('--separator <text>', 'what ends a folder in --one-level (default: /)')
        .argParser(nonEmpty)
        .implies({ oneLevel: true }),
    )
    .option('--no-counts', 'with --one-level --json, do not read each folder to count its keys')
    .action(actions.load(async () => (await import('./list.ts')).listKeys));
  decoding(common(keys.command('get')))
    .description('print the value of a key')
    .argument('<key>', KEY_HELP)
    .addOption(
      new Option('--prefix', 'print all keys with this prefix, and their values').conflicts('raw'),
    )
    .option('--rev <revision>', 'read at this revision', revision)
    .option('--raw', 'print only the bytes, without a trailing newline')
    .action(async (key: string, flags: GetFlags & { prefix?: true }) => {
      if (flags.prefix) {
        const { getPrefix } = await import('./get-prefix.ts');
        return actions.report(await getPrefix(key, flags, actions.output));
      }
      if (key === '')
        throw new UsageError('the key must not be empty', 'check for an unset variable');
      actions.report(await (await import('./read.ts')).getKey(key, flags, actions.output));
    });
  decoding(ranged(prefixed(common(keys.command('search')))))
    .description('find keys that contain a text')
    .argument('<text>', 'the text to search for')
    .argument('[prefix]', PREFIX_HELP)
    .option('--values', 'also search in values')
    .option('--regex', 'treat the text as a regular expression')
    .option('-i, --ignore-case', 'ignore case')
    .addOption(
      new Option('--summary', 'end the JSON with a line that counts what was not searched').implies(
        { json: true },
      ),
    )
    .option('--rev <revision>', 'read at this revision', revision)
    .action(actions.load(async () => (await import('./search.ts')).searchKeys));
  decoding(common(keys.command('history')))
    .description('list the versions of a key, newest first')
    .argument('<key>', KEY_HELP, nonEmpty)
    .option('--limit <n>', 'maximum number of versions (default: 20)', count)
    .action(actions.load(async () => (await import('./history.ts')).keyHistory));
  prefixed(common(keys.command('usage')))
    .description('rank prefixes and keys by the size of all their retained versions')
    .argument('[prefix]', PREFIX_HELP)
    .addOption(new Option('--sort <order>', 'ranking (default: bytes)').choices(USAGE_ORDERS))
    .option('--limit <n>', 'rows per table (default: 20)', integer(1, MAX_USAGE_ENTRIES))
    .option('--dry-run', 'show what the scan would read')
    .action(actions.load(async () => (await import('./usage.ts')).keyUsage));
}

function withIncludeLeased(command: Command): Command {
  return command.option(
    '--include-leased',
    'also write keys that cannot get their lease back, such as locks; new ones never expire',
  );
}

function addWriters(keys: Command, actions: Actions): void {
  common(keys.command('put'))
    .description('write a key')
    .argument('<key>', KEY_HELP, nonEmpty)
    .argument('[value]', 'the value (default: standard input)')
    .option(
      '--lease <id>',
      'attach to this lease, or "none" (default: keep the current lease)',
      lease,
    )
    .addOption(
      new Option('--ttl <seconds>', 'attach to a new lease, which deletes the key when it expires')
        .argParser(integer(1, 9_000_000_000))
        .conflicts('lease'),
    )
    .option(
      '--if-rev <revision>',
      'write only if the mod revision matches; 0 means that the key must not exist',
      revision,
    )
    .action(actions.load(async () => (await import('./put.ts')).putKey));
  withIncludeLeased(common(keys.command('restore')))
    .description('restore a deleted key or an older value')
    .argument('<key>', KEY_HELP, nonEmpty)
    .option(
      '--rev <revision>',
      'revision to restore (default: the last before the deletion)',
      revision,
    )
    .option('--dry-run', DRY_RUN_HELP)
    .action(actions.load(async () => (await import('./history.ts')).restoreKey));
}

function addMany(keys: Command, actions: Actions): void {
  const load = () => import('./bulk/bulk-commands.ts');
  for (const kind of ['copy', 'move'] as const) {
    const command = many(keys.command(kind));
    const isCopy = kind === 'copy';
    (isCopy ? withSecondCluster(command) : command)
      .description(`${kind} keys to another prefix${isCopy ? ' or cluster' : ''}`)
      .addOption(new Option('--to <prefix>', 'the new prefix').makeOptionMandatory(!isCopy))
      .option('--from <prefix>', 'the prefix that --to replaces (default: the given prefix or key)')
      .option('--overwrite', 'replace existing keys')
      .action(async (args: string[], flags: RenameFlags) => {
        actions.report(await (await load()).renameKeys(kind, args, flags, actions.output));
      });
    if (isCopy) {
      withIncludeLeased(command)
        .addOption(new Option('--skip-leased').hideHelp().conflicts('includeLeased'))
        .addOption(new Option('--keep-leases').hideHelp())
        .addOption(
          new Option('--include-ephemeral')
            .hideHelp()
            .implies({ includeLeased: true })
            .conflicts('skipLeased'),
        );
    }
  }
  many(keys.command('delete').alias('del'))
    .description('delete keys')
    .option('-y, --yes', 'delete several keys without prompting')
    .action(async (args: string[], flags: BulkFlags) => {
      if (keys.args[0] === 'del' && args.length === 2) {
        const hint = 'use --start KEY --end KEY for a range, or keys delete for two keys';
        throw new UsageError('etcdctl reads two keys as a range, and Raftdeck does not', hint);
      }
      actions.report(await (await load()).deleteKeys(args, flags, actions.output));
    });
  many(keys.command('lease').argument('<id>', 'a lease id, or "none"', lease))
    .description('attach keys to a lease, or detach them')
    .action(actions.load(async () => (await load()).leaseKeys));
}

function addFiles(keys: Command, actions: Actions): void {
  const load = () => import('./files.ts');
  const exported = new Option(
    '--format <format>',
    'file format (default: from the extension, else jsonl)',
  );
  decoding(scoped(common(keys.command('export'))))
    .description('export keys and values to a file (default: all keys)')
    .option(
      '-o, --output <file>',
      'a new file, compressed if it ends in .gz (default: standard output)',
      nonEmpty,
    )
    .addOption(exported.choices(EXPORT_FORMATS))
    .option('--rev <revision>', 'read at this revision', revision)
    .action(actions.load(async () => (await import('./export.ts')).exportKeys));
  withIncludeLeased(withFileFormat(common(keys.command('import'))))
    .description('import keys from a file')
    .argument(
      '[file]',
      'a file of keys in any supported format (default: standard input)',
      nonEmpty,
    )
    .option('--to <prefix>', 'add this prefix to every key')
    .addOption(new Option('--skip-leased').hideHelp().conflicts('includeLeased'))
    .option('--skip-errors', 'import the valid entries of a file that has errors')
    .option('--overwrite', 'replace existing values')
    .addOption(
      new Option(
        '--delete',
        'change only the prefix, and delete its keys that the file lacks, except those with a lease; implies --overwrite',
      )
        .implies({ overwrite: true })
        .conflicts('skipErrors'),
    )
    .option('--prefix <prefix>', 'the prefix for --delete (default: that of --to)')
    .option(
      '--except <key>',
      'invert --overwrite for this key, and do not delete it; may be repeated',
      severalNonEmpty,
    )
    .option('-y, --yes', 'run --delete without prompting')
    .option('--dry-run', DRY_RUN_HELP)
    .action(actions.load(async () => (await load()).importKeys));
}

function addOperations(keys: Command, actions: Actions): void {
  const load = () => import('./bulk/operations.ts');
  common(keys.command('operations'))
    .description('list bulk operations')
    .option('--edits', 'also list the changes to single keys that were made in the app')
    .argument('[id]', 'list the keys that this operation skipped')
    .action(actions.load(async () => (await load()).listOperations));
  common(keys.command('cancel'))
    .description('cancel the running operation; it can be resumed')
    .argument('[id]', 'cancel only if this operation is the running one')
    .action(actions.load(async () => (await load()).cancelOperation));
  withIncludeLeased(common(keys.command('undo')))
    .description('undo a bulk operation or an edit')
    .option('--dry-run', DRY_RUN_HELP)
    .option('--no-download', NO_DOWNLOAD_HELP)
    .argument('<id>', OPERATION_HELP)
    .action(actions.load(async () => (await load()).undoOperation));
  common(keys.command('resume'))
    .description('resume an interrupted operation')
    .option('--no-download', NO_DOWNLOAD_HELP)
    .argument('<id>', OPERATION_HELP)
    .action(actions.load(async () => (await load()).resumeOperation));
  common(keys.command('forget'))
    .description('delete an operation and its undo data')
    .argument('<id>', OPERATION_HELP)
    .action(actions.load(async () => (await load()).forgetOperation));
}

/** Adds the flags that select a cluster, its credentials and the output format. */
function common(command: Command): Command {
  return addConnection(command)
    .option('--escapes', ESCAPES_HELP)
    .option('--json', 'print JSON lines, as in exported files');
}

/** Accepts --prefix in a command whose last argument is a prefix, with its own value or as etcdctl's switch. */
function prefixed(command: Command): Command {
  return command.addOption(new Option('--prefix').hideHelp()).hook('preAction', () => {
    if (!command.opts().prefix || command.args.length >= command.registeredArguments.length) return;
    throw new UsageError(
      '--prefix was given without a prefix',
      'add the prefix, or remove --prefix',
    );
  });
}

/** Adds the arguments that select keys, prefixes and ranges. */
function scoped(command: Command): Command {
  return ranged(command)
    .argument('[keys...]', 'full keys')
    .option('--prefix <prefix>', 'all keys with this prefix; may be repeated', several)
    .option('--all', 'all keys');
}

function many(command: Command): Command {
  return scoped(common(command)).option('--dry-run', DRY_RUN_HELP);
}

function several(value: string, before: string[] = []): string[] {
  return [...before, value];
}

/** Adds --start and --end. The command is rebuilt for each run, so `pieces` never holds ranges of an earlier one. */
function ranged(command: Command): Command {
  const pieces: Piece[] = [];
  return command
    .option('--start <key>', 'start of a range (inclusive)', (start) => {
      pieces.push({ start });
      return pieces;
    })
    .option('--end <key>', 'end of the range of the preceding --start (exclusive)', (end) => {
      const piece = pieces.at(-1);
      if (piece === undefined || piece.end !== undefined) {
        throw new InvalidArgumentError('It must follow a --start.');
      }
      piece.end = end;
      return end;
    });
}

function lease(value: string): string | null {
  if (value === 'none') return null;
  const id = parseLeaseId(value);
  if (id !== null) return id;
  throw new InvalidArgumentError('It must be a hexadecimal id, as etcdctl prints it, or "none".');
}
