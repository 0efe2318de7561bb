/** Defines `raftdeck open` and the --snapshot flag of `raftdeck keys`. */
import { type Command, Option } from 'commander';
import type { Actions } from './actions.ts';
import { DATA_DIR_HELP, folder, nonEmpty } from './options.ts';
import { UsageError } from './output/output.ts';

const FILE_HELP = "a snapshot or a member's database, also in a .gz, .zip or .tar.gz file";

const DAMAGED_HELP = `
With a damaged snapshot, the exit code is 3, and each line of --json has "snapshotDamaged":true.`;

export function entryOption(): Option {
  return new Option('--entry <name>', 'the database to read, if the archive has several').argParser(
    nonEmpty,
  );
}

export function noSandboxOption(): Option {
  return new Option('--no-sandbox', "run Electron without Chromium's sandbox, which is less safe");
}

export function addOpen(program: Command, actions: Actions): void {
  program
    .command('open')
    .description('open a snapshot or a failed test in the app, read-only')
    .argument('<file>', `${FILE_HELP}; or the kept folder of a failed test`, nonEmpty)
    .addOption(entryOption())
    .option('--data-dir <dir>', DATA_DIR_HELP, folder)
    .addOption(noSandboxOption())
    .allowExcessArguments(false)
    .action(actions.load(async () => (await import('./open.ts')).openSnapshot));
}

/** Adds --snapshot to those of the named subcommands that do not define it themselves. */
export function addSnapshotFlag(keys: Command, names: readonly string[]): void {
  for (const command of keys.commands) {
    const hasFlag = command.options.some(({ long }) => long === '--snapshot');
    if (hasFlag || !names.includes(command.name())) continue;
    const option = new Option('--snapshot <file>', `read ${FILE_HELP}`);
    command.addOption(option.argParser(nonEmpty).conflicts(['cluster', 'endpoints']));
    command.addOption(entryOption()).addHelpText('after', DAMAGED_HELP);
    if (command.options.some(({ long }) => long === '--overwrite')) {
      command.option('--allow-damaged', 'let --overwrite use the values of a damaged snapshot');
    }
    command.hook('preAction', () => {
      const { entry, snapshot } = command.opts();
      if (entry === undefined || snapshot !== undefined) return;
      throw new UsageError('--entry names a database in an archive', 'add --snapshot FILE');
    });
  }
}
