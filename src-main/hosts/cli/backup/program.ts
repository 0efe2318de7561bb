/** Defines the flags of `raftdeck backup`. */
import type { Command } from 'commander';
import { addSelection, folder, integer } from '../options.ts';
import type { Output } from '../output/output.ts';
import type { BackupFlags } from './backup.ts';

const DEFAULT_TIMEOUT_SECONDS = 3_600;
const MAX_TIMEOUT_SECONDS = 86_400;

const BACKUP_HELP = `
Every page is verified before the backup gets its name. Older backups are deleted only if the
cluster has a quorum and the new backup continues their history.
The app does not have to be running.

Examples:
  raftdeck backup --cluster prod --to /var/backups/etcd --keep 7
  raftdeck backup --endpoints 10.0.0.1:2379 --to backups --keep 24 --json

Exit codes: 0 success, 1 no backup was made, 2 invalid usage, 3 backup made with a warning.`;

export function addBackup(program: Command, output: Output, report: (code: number) => void): void {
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
    .option('--accept-new-history', 'after a deliberate restore or wipe, let older backups expire');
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
      const { runBackup } = await import('./backup.ts');
      report(await runBackup(flags, output));
    });
}
