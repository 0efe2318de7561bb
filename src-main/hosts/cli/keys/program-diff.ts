/** Defines `raftdeck keys diff`, and the flags that it shares with `copy` and `import`. */
import { type Command, Option } from 'commander';
import { IMPORT_ENCODINGS, IMPORT_FORMATS } from '#contract/keys/file-formats.ts';
import type { Actions } from '../actions.ts';
import { integer, nonEmpty, severalNonEmpty } from '../options.ts';

const DIFF_HELP = `
Prints one line for each key that differs: - only on the first side, + only on the second,
~ with different values. A file is the first side: raftdeck keys import --delete would create
the keys with -, delete those with +, and overwrite those with ~.

Examples:
  raftdeck keys diff /app/ --cluster staging --to-cluster production
  raftdeck keys diff /app/blue/ --to /app/green/
  raftdeck keys diff /app/ --file app.yaml
  raftdeck keys diff --snapshot a.db --to-snapshot b.db
  raftdeck keys diff --rev 4120                       what changed since this revision

Exit codes: 0 no differences, 1 differences, 2 failure, unreadable keys or invalid usage.`;

const revision = integer(0, Number.MAX_SAFE_INTEGER);

/** `command` already has the flags of the first cluster. */
export function defineDiff(command: Command, actions: Actions): void {
  const file = new Option('--file <file>', 'compare an importable file, or - for stdin');
  const snapshot = new Option('--to-snapshot <file>', 'read the second side from a snapshot');
  withSecondCluster(command)
    .description('compare two clusters, snapshots, prefixes or revisions, or a file with a cluster')
    .argument('[prefix]', 'only keys with this prefix')
    .option('--all', 'all keys, which is the default')
    .addOption(snapshot.argParser(nonEmpty).conflicts(['toCluster', 'toEndpoints']))
    .option('--to <prefix>', 'the prefix of the second side (default: the same)')
    .option('--to-rev <revision>', 'read the second side at this revision', revision)
    .option('--diff', 'describe each change, with secrets masked (default: in a terminal)')
    .option('--skip-leased', 'leave out keys that have a lease')
    .option(
      '--ignore-field <name>',
      'ignore this field or dotted path at any depth; may be repeated',
      severalNonEmpty,
    )
    .addOption(file.argParser(nonEmpty).conflicts(['snapshot', 'rev']));
  withFileFormat(command)
    .addHelpText('after', DIFF_HELP)
    .action(actions.load(async () => (await import('./diff.ts')).diffKeys));
}

export function withFileFormat(command: Command): Command {
  const format = new Option('--format <format>', 'file format (default: detected)');
  const encoding = new Option('--encoding <name>', 'text encoding (default: utf-8)');
  return command
    .addOption(format.choices(IMPORT_FORMATS))
    .addOption(encoding.choices(IMPORT_ENCODINGS));
}

export function withSecondCluster(command: Command): Command {
  const endpoints = new Option('--to-endpoints <list>', 'the addresses of the second cluster');
  return command
    .option('--rev <revision>', 'read the first cluster at this revision', revision)
    .option('--to-cluster <cluster>', 'id or name of the second cluster', nonEmpty)
    .addOption(endpoints.argParser(nonEmpty).conflicts('toCluster'))
    .option('--to-user <name[:password]>', 'log in to the second cluster as this user', nonEmpty)
    .option(
      '--to-password <password>',
      'visible in process lists, unlike RAFTDECK_TO_PASSWORD',
      nonEmpty,
    )
    .option('--to-cacert <file>', 'like --cacert, for the second cluster', nonEmpty)
    .option('--to-cert <file>', 'like --cert, for the second cluster', nonEmpty)
    .option('--to-key <file>', 'like --key, for the second cluster', nonEmpty)
    .option('--to-insecure-skip-tls-verify', "do not verify the second cluster's certificate");
}
