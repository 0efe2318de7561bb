/**
 * Renders commands for each shell. Users paste them into a terminal, where a key name must never run as code. A command
 * therefore stays data until it is rendered, and is rendered exactly or not at all.
 */

import { cmdSetting, toCmd } from './cmd.ts';
import type { Command, Word } from './command-types.ts';
import { posixSetting, toPosix } from './posix.ts';
import { powershellSetting, toPowershell } from './powershell.ts';

export const SHELLS = ['bash', 'zsh', 'powershell', 'cmd'] as const;
export type Shell = (typeof SHELLS)[number];
export const SHELL_NAMES: Readonly<Record<Shell, string>> = {
  bash: 'bash',
  zsh: 'zsh',
  powershell: 'PowerShell',
  cmd: 'cmd',
};

/** Renders text for a shell. Returns null if that shell cannot express it exactly. */
export type ShellText = (shell: Shell) => string | null;

export type { Command, Word };

interface Writer {
  command: (command: Command) => string | null;
  setting: (name: string, value: string) => string | null;
}

const POSIX: Writer = { command: toPosix, setting: posixSetting };
const WRITERS: Readonly<Record<Shell, Writer>> = {
  bash: POSIX,
  zsh: POSIX,
  powershell: { command: toPowershell, setting: powershellSetting },
  cmd: { command: toCmd, setting: cmdSetting },
};

/** Renders a command. Returns null if the shell cannot express it exactly. */
export function commandFor(shell: Shell, command: Command): string | null {
  return WRITERS[shell].command(command);
}

/**
 * Renders an assignment that applies to all following commands. Returns null if the shell cannot express it exactly.
 */
export function settingFor(shell: Shell, name: string, value: string): string | null {
  return WRITERS[shell].setting(name, value);
}

export function inShell(command: Command): ShellText {
  return (shell) => commandFor(shell, command);
}

/** Joins commands, one per line. */
export function linesOf(texts: readonly ShellText[]): ShellText {
  return (shell) => {
    const lines = texts.map((text) => text(shell));
    return lines.includes(null) ? null : lines.join('\n');
  };
}

/** Returns the platform's default shell. */
export function shellOf(platform: string): Shell {
  if (/mac/i.test(platform)) return 'zsh';
  return /^win/i.test(platform) ? 'powershell' : 'bash';
}
