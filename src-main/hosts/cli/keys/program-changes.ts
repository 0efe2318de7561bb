/** Defines the flags of `raftdeck keys changes` and `keys revert`. */
import { type Command, InvalidArgumentError } from 'commander';
import type { Actions } from '../actions.ts';
import { durationMs, integer, nonEmpty, severalNonEmpty } from '../options.ts';

const CHANGES_HELP = `
A line has the revision, its time if the app was following the cluster, the event, the key and what
changed. On a terminal, a transaction has one line. In a pipe, each of its keys has a line, without
the values, so that grep can choose keys for keys revert. A large history is listed as net changes,
which can miss a short-lived key. The exit code is 1 if a warning reports missing changes in a named
range.

Examples:
  raftdeck keys changes /routes/ --deleted
  raftdeck keys changes --rev 4121..4282 --search tenant-7`;

const REVERT_HELP = `
Reverts what keys changes lists for the same revisions and filters, in up to 100000 revisions. Each
key gets its own previous value, and a key that has changed again is skipped. With -, it reverts
exactly the keys of the piped lines, each of which must name one key. --search also chooses the
changes that removed the words.
Reverting a creation deletes the key, so limit a pipe with --rev or --deleted. The command shows its
plan, and prompts.

Examples:
  raftdeck keys revert 4121 --prefix /users/tenant-7/
  raftdeck keys revert 4121..4282 --prefix /routes/ --deleted
  raftdeck keys changes --rev 4121..4282 | grep -v tenant-7/ | raftdeck keys revert -`;

/** `command` already has the flags that select a cluster. */
export function addChanges(command: Command, actions: Actions): void {
  filtered(command)
    .description('list the changes of a cluster, newest first')
    .argument('[prefix]', 'only keys with this prefix')
    .option(
      '--rev <revisions>',
      'a revision, or a range such as 4121..4282, 4121.. or ..4282; may be repeated',
      severalNonEmpty,
    )
    .option(
      '--limit <n>',
      'maximum number of revisions (default: one screen on a terminal, otherwise all)',
      integer(1, Number.MAX_SAFE_INTEGER),
    )
    .option('--per-key', 'print one line for each key of a transaction, as in a pipe')
    .option('--skip-forbidden', 'leave out the keys that the user may not read')
    .addHelpText('after', CHANGES_HELP)
    .action(actions.load(async () => (await import('./changes/changes.ts')).listChanges));
}

/** `command` already has the flags that select a cluster. */
export function addRevert(command: Command, actions: Actions): void {
  filtered(command)
    .description('revert the changes of some revisions')
    .argument(
      '<revisions...>',
      'revisions, ranges that include both ends, or - for the lines of keys changes on standard input',
    )
    .option('--prefix <prefix>', 'only keys with this prefix', onePrefix)
    .option('--include-leased', 'also revert keys that lose a lease or cannot get theirs back')
    .option('--skip-forbidden', 'leave out the keys that the user may not read or write')
    .option(
      '--overwrite <key>',
      'revert this key even if it has changed again; may be repeated',
      severalNonEmpty,
    )
    .option('--dry-run', 'show what would change, without writing')
    .option('-y, --yes', 'revert without prompting')
    .addHelpText('after', REVERT_HELP)
    .action(actions.load(async () => (await import('./changes/revert.ts')).revertChanges));
}

/** Adds the flags that both commands pass to the listing. */
function filtered(command: Command): Command {
  return command
    .option('--deleted', 'only deletions')
    .option(
      '--search <text>',
      'only changes with all these words in the key, its value or its previous value; may be repeated',
      severalNonEmpty,
    )
    .option('--since <duration>', 'only the changes of this period, as in 10m or 1h', durationMs)
    .option('--replay', 'read every change of a large history, instead of its net changes');
}

/** Other commands take several prefixes, so a second one must not silently replace the first. */
function onePrefix(value: string, before: string | undefined): string {
  if (before === undefined) return nonEmpty(value);
  throw new InvalidArgumentError('Only one prefix can be given.');
}
