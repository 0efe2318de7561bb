/** Defines the flags of `raftdeck keys watch`. */
import { type Command, Option } from 'commander';
import { assert } from '#base/assert.ts';
import type { Actions } from '../actions.ts';
import { integer, nonEmpty } from '../options.ts';
import { StrictCommand } from '../strict-command.ts';
import { decoding } from './decode-options.ts';

const HELP = `
Prints PUT or DELETE, the key and the value of each change, as etcdctl does. It reconnects without
losing a change, and exits with 1 if changes were compacted before it could read them.

--resume records a change once it is written to a file or a terminal, and refuses a pipe.
A program after -- runs for each change, with etcdctl's ETCD_WATCH_ variables, and the change
is recorded only once the program exits with 0.

Examples:
  raftdeck keys watch /app/config --diff
  raftdeck keys watch --prefix /registry/pods/ --decode yaml --diff
  raftdeck keys watch --prefix /app/ --json --resume app.position >> changes.jsonl
  raftdeck keys watch --prefix /app/ --resume app.position -- ./reload.sh`;

/** `command` already has the flags that select a cluster and its keys. */
export function addWatch(command: Command, actions: Actions): void {
  const resume = new Option('--resume <file>', 'record the position in this file, and start there');
  assert(command instanceof StrictCommand, 'every command is strict');
  decoding(command.allowProgram())
    .usage('[options] [keys...] [-- program [arguments...]]')
    .description('print the changes of a key, a prefix or a range until Ctrl-C')
    .option('--rev <revision>', 'start at this revision', integer(0, Number.MAX_SAFE_INTEGER))
    .addOption(resume.argParser(nonEmpty))
    .option('--diff', 'print the lines that changed instead of the value')
    .addOption(new Option('--prev-kv', 'also print the previous value').conflicts('diff'))
    .option('--no-prev-kv', 'with --json, download no previous values, and omit the lease fields')
    .addHelpText('after', HELP)
    .action(actions.load(async () => (await import('./watch.ts')).watchKeys));
}
