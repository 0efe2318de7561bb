/**
 * Writes the commands that messages suggest. The user pastes them, so they start this installation, and select the same
 * data folder and cluster. A message that only names a command, or has a placeholder, writes `raftdeck` itself.
 */
import { commandFor } from '#common/shell/command.ts';
import { ownProgram } from '#services/app/own-program.ts';
import { shellQuote, userShell } from './environment.ts';

/**
 * The complete commands with which a hint of the app, or a clause of it, can end. Their `--cluster` is replaced, because
 * it may be an ID in the command's private app.
 */
const APP_COMMAND =
  /(?<= )raftdeck (doctor|keys cancel|members remove \w+ --prepared)(?: --cluster [\w-]+)?(?=$|;)/;

/** Returns a command for the user's shell. `quotedFlags` is `Target.again` or the result of `dataDirFlag`. */
export function suggest(args: readonly string[], quotedFlags = ''): string {
  const command = commandFor(userShell(), { words: [...ownProgram(), ...args] });
  return (command ?? ['raftdeck', ...args.map(shellQuote)].join(' ')) + quotedFlags;
}

/** Returns the flag that selects the same data folder, after a space, or nothing for the default folder. */
export function dataDirFlag({ dataDir }: { dataDir?: string | undefined }): string {
  return dataDir === undefined ? '' : ` --data-dir ${shellQuote(dataDir)}`;
}

/** Completes the command in a hint of the app with the flags that select its cluster. */
export function completeHint(hint: string, again: string): string {
  return hint.replace(APP_COMMAND, (_, args: string) => suggest(args.split(' '), again));
}
