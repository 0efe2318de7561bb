/** Defines `raftdeck open` and the --snapshot flag of `raftdeck keys`. */
import { type Command, Option } from 'commander';
import { DATA_DIR_HELP, folder, nonEmpty } from './options.ts';
import type { Output } from './output.ts';

const FILE_HELP = "a snapshot or a member's database, also in a .gz, .zip or .tar.gz file";

export function addOpen(program: Command, output: Output, report: (code: number) => void): void {
  program
    .command('open')
    .description('open a snapshot in the app, read-only')
    .argument('<file>', FILE_HELP, nonEmpty)
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .allowExcessArguments(false)
    .action(async (file: string, options: { dataDir?: string }) => {
      const { openSnapshot } = await import('./open.ts');
      report(await openSnapshot(file, options, output));
    });
}

/** Adds --snapshot to those of the named subcommands that do not define it themselves. */
export function addSnapshotFlag(keys: Command, names: readonly string[]): void {
  for (const command of keys.commands) {
    const hasFlag = command.options.some(({ long }) => long === '--snapshot');
    if (hasFlag || !names.includes(command.name())) continue;
    const option = new Option('--snapshot <file>', `read ${FILE_HELP}`);
    command.addOption(option.argParser(nonEmpty).conflicts(['cluster', 'endpoints']));
  }
}
