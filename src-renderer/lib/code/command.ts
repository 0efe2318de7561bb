/** Commands that stay unrendered until the UI knows the user's shell. */

import { type Command, commandFor, type Shell } from '#common/shell/command.ts';
import type { ChosenShell } from '#contract/app/shells.ts';

export const SHELL_NAMES: Readonly<Record<Shell, string>> = {
  bash: 'bash',
  gitbash: 'bash',
  zsh: 'zsh',
  fish: 'fish',
  powershell: 'PowerShell',
  cmd: 'cmd',
};

/** Renders text for a shell. Returns null if that shell cannot express it exactly. */
export interface ShellText {
  (shell: Shell): string | null;
  /** Whether the text contains the value of a key, which "Hide values" must hide. */
  readonly hasValue?: boolean;
}

/** Records whether a command contains the value of a key. */
export function markValue(text: ShellText, hasValue: boolean): ShellText {
  return Object.assign((shell: Shell) => text(shell), { hasValue });
}

export function inShell(command: Command): ShellText {
  return (shell) => commandFor(shell, command);
}

/** Joins commands, one per line. */
export function linesOf(texts: readonly ShellText[]): ShellText {
  const joined: ShellText = (shell) => {
    const lines = texts.map((text) => text(shell));
    return lines.includes(null) ? null : lines.join('\n');
  };
  return markValue(
    joined,
    texts.some(({ hasValue }) => hasValue),
  );
}

/** Returns the shell that commands are written for. On Windows, bash is usually Git Bash. */
export function shellOn(platform: string, chosen: ChosenShell): Shell {
  return chosen === 'bash' && /^win/i.test(platform) ? 'gitbash' : chosen;
}

/** The inverse of `shellOn`. */
export function choiceOf(shell: Shell): ChosenShell {
  return shell === 'gitbash' ? 'bash' : shell;
}

/** Returns the platform's default shell. */
export function shellOf(platform: string): ChosenShell {
  if (/mac/i.test(platform)) return 'zsh';
  return /^win/i.test(platform) ? 'powershell' : 'bash';
}
