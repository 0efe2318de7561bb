/** Defines the flags of `raftdeck storage`. */
import { Argument, type Command, InvalidArgumentError } from 'commander';
import type { AlarmType } from '#contract/storage/storage.ts';
import type { Actions } from '../actions.ts';
import { addConnection, integer, severalNonEmpty } from '../options.ts';

const RECLAIM_HELP = `
Compaction deletes the history and cannot be undone. Members are defragmented one at a time, the
leader last, and only while the others are a working quorum.

Examples:
  raftdeck storage reclaim --cluster prod --dry-run
  raftdeck storage reclaim --cluster prod --keep-revisions 1000 --yes

Exit codes: 0 success, 1 failure, a skipped member or a database that is still full, 2 invalid usage.`;

const DEFRAGMENT_HELP = `
A member serves no requests while it is defragmented, so the command waits for each one, takes the
leader last, and continues only while the others are a working quorum. With one or two voting
members, writes stop meanwhile.

Examples:
  raftdeck storage defragment --cluster prod
  raftdeck storage defragment --cluster prod --node etcd-2

Exit codes: 0 success, 1 failure or a skipped member, 2 invalid usage.`;

const DISARM_HELP = `
NOSPACE is disarmed only if every member is below its quota, and never during a CORRUPT alarm.
CORRUPT is disarmed only if the members' data is equal, which the command checks by hashing it.
An alarm of a member that has been removed is disarmed too.

Examples:
  raftdeck storage disarm nospace --cluster prod
  raftdeck storage disarm corrupt --cluster prod`;

const GROWTH_HELP = `
The command watches the writes for ten seconds or 8 MiB, and reads no stored keys.

Examples:
  raftdeck storage growth --cluster prod`;

const YES_HELP = 'confirm without a prompt';
const DRY_RUN_HELP = 'show the steps, without writing';
const JSON_HELP = 'print the result as one line of JSON';

export function addStorage(program: Command, actions: Actions): void {
  const storage = program
    .command('storage')
    .description('find what is growing, free space, and disarm alarms');
  const revisions = integer(0, Number.MAX_SAFE_INTEGER);
  addConnection(storage.command('growth'))
    .description('show the keys and prefixes that receive the most bytes per second')
    .option('--json', JSON_HELP)
    .addHelpText('after', GROWTH_HELP)
    .action(actions.load(async () => (await import('./growth.ts')).showGrowth));
  addConnection(storage.command('reclaim'))
    .description('compact the history, defragment each member, and disarm the NOSPACE alarm')
    .option('--keep-revisions <n>', 'keep the history of the last n revisions', revisions, 0)
    .option('--dry-run', DRY_RUN_HELP)
    .option('-y, --yes', YES_HELP)
    .option('--force', 'proceed without a spare member, or with an unchecked one')
    .option('--json', JSON_HELP)
    .addHelpText('after', RECLAIM_HELP)
    .action(actions.load(async () => (await import('./reclaim.ts')).reclaimStorage));
  addConnection(storage.command('defragment'))
    .description('defragment each member in turn, and keep the history')
    .option('--node <member>', 'only this member, by name or ID; repeatable', severalNonEmpty)
    .option('--dry-run', DRY_RUN_HELP)
    .option('-y, --yes', YES_HELP)
    .option('--force', 'proceed without a spare member')
    .option('--json', JSON_HELP)
    .addHelpText('after', DEFRAGMENT_HELP)
    .action(actions.load(async () => (await import('./defragment.ts')).defragmentStorage));
  const alarm = new Argument('<alarm>', 'the alarm to disarm').choices(['nospace', 'corrupt']);
  addConnection(storage.command('disarm'))
    .description('disarm one alarm, after checking that its cause is gone')
    .addArgument(alarm.argParser(alarmType))
    .option('--force', 'proceed if a member cannot be checked')
    .option('--json', JSON_HELP)
    .addHelpText('after', DISARM_HELP)
    .action(actions.load(async () => (await import('./disarm.ts')).disarmAlarm));
}

/** Also accepts capitals, in which etcd prints the alarms. */
function alarmType(value: string): AlarmType {
  const type = value.toUpperCase();
  if (type === 'NOSPACE' || type === 'CORRUPT') return type;
  throw new InvalidArgumentError('It must be nospace or corrupt.');
}
