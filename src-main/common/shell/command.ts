/**
 * Renders commands for each shell, for the UI and the command line. Users paste them into a terminal, where a key name
 * must never run as code. A command therefore stays data until it is rendered, and is rendered exactly or not at all.
 */

import type { ChosenShell } from '#contract/app/shells.ts';
import { cmdSetting, cmdWord, MAX_CMD_CHARS, toCmd } from './cmd.ts';
import type { Command, Word } from './command-types.ts';
import { fishSetting, fishWord, toFish } from './fish.ts';
import { toGitBash } from './git-bash.ts';
import { posixSetting, posixWord, toPosix } from './posix.ts';
import { powershellSetting, powershellWord, toPowershell, withUtf8Pipes } from './powershell.ts';

/** `gitbash` is bash on Windows. */
export type Shell = ChosenShell | 'gitbash';

export type { Command, Word };

interface Writer {
  command: (command: Command) => string | null;
  setting: (name: string, value: string) => string | null;
  word: (text: string) => string | null;
}

const POSIX: Writer = { command: toPosix, setting: posixSetting, word: posixWord };
const WRITERS: Readonly<Record<Shell, Writer>> = {
  bash: POSIX,
  gitbash: { ...POSIX, command: toGitBash },
  zsh: POSIX,
  fish: { command: toFish, setting: fishSetting, word: fishWord },
  powershell: { command: toPowershell, setting: powershellSetting, word: powershellWord },
  cmd: { command: toCmd, setting: cmdSetting, word: cmdWord },
};

/** Renders a command. Returns null if the shell cannot express it exactly. */
export function commandFor(shell: Shell, command: Command): string | null {
  return WRITERS[shell].command(command);
}

/** Renders programs that each read the output of the one before. Returns null if the shell cannot express them exactly. */
export function pipelineFor(shell: Shell, pipeline: readonly (readonly Word[])[]): string | null {
  const commands = pipeline.map((words, i) => commandFor(shell, { words, isPiped: i > 0 }));
  const joined = commands.join(' | ');
  const line = shell === 'powershell' && commands.length > 1 ? withUtf8Pipes(joined) : joined;
  return commands.includes(null) || (shell === 'cmd' && line.length > MAX_CMD_CHARS) ? null : line;
}

/**
 * Renders an assignment that applies to all following commands. Returns null if the shell cannot express it exactly.
 */
export function settingFor(shell: Shell, name: string, value: string): string | null {
  return WRITERS[shell].setting(name, value);
}

/** Renders one argument. Returns null if the shell cannot express it exactly. */
export function wordFor(shell: Shell, text: string): string | null {
  return WRITERS[shell].word(text);
}
