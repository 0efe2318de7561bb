/** Defines the flags of `raftdeck backup`. */
import { type Command, Option } from 'commander';
import type { Actions } from '../actions.ts';
import { addSelection, folder, integer, severalNonEmpty } from '../options.ts';
import type { BackupFlags } from './backup.ts';

const DEFAULT_TIMEOUT_SECONDS = 3_600;
const MAX_TIMEOUT_SECONDS = 86_400;

const BACKUP_HELP = `
Every page is verified before the backup gets its name. Older backups are deleted only if the
cluster has a quorum, and the new backup continues their history and has at least half their keys.
A run fails if the folder of the last backup is missing or unmounted.
The app does not have to be running.

--node saves what a member holds, also without a quorum or during an alarm. Such a file is kept
apart from the cluster's backups, and deletes none of them.

Examples:
  raftdeck backup --cluster prod --to /var/backups/etcd --keep 7
  raftdeck backup --endpoints 10.0.0.1:2379 --to backups --keep 24 --json
  raftdeck backup --cluster prod --node etcd-1 --node etcd-2 --to evidence
  raftdeck keys usage --snapshot FILE    check a backup, and exit with 3 if it is damaged

Exit codes: 0 success, 1 no backup was made, 2 invalid usage, 3 backup made with a warning.`;

export function addBackup(program: Command, actions: Actions): void {
  const node = new Option('--node <member>', 'save exactly this member, by name or ID; repeatable')
    .argParser<string[]>(severalNonEmpty)
    .conflicts(['keep', 'every', 'checkHistory', 'acceptNewHistory']);
  const command = program
    .command('backup')
    .description('save a verified snapshot to a folder, and delete old backups')
    .requiredOption('--to <dir>', 'the folder for backups; created if necessary', folder)
    .option('--keep <n>', 'number of backups to keep (default: all)', integer(1, 1_000_000))
    .option(
      '--every <hours>',
      "do nothing until the saved cluster's last backup in --to is this old",
      integer(1, 8_760),
    )
    .option('--check-history', 'warn of a wipe or a restore even without --keep')
    .option(
      '--accept-new-history',
      'after a deliberate restore, wipe or deletion, let older backups expire',
    )
    .addOption(node);
  addSelection(command)
    .option(
      '--timeout <seconds>',
      'fail after this time',
      integer(1, MAX_TIMEOUT_SECONDS),
      DEFAULT_TIMEOUT_SECONDS,
    )
    .option('--json', 'print the result or the error as one line of JSON')
    .addHelpText('after', BACKUP_HELP)
    .action(async (flags: BackupFlags) => {
      if (flags.node !== undefined) {
        const { backUpMembers } = await import('./member-backup.ts');
        return actions.report(await backUpMembers(flags.node, flags, actions.output));
      }
      const { runBackup } = await import('./backup.ts');
      actions.report(await runBackup(flags, actions.output));
    });
}
