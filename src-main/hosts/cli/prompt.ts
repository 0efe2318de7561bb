/** Prompts on the terminal. */
import { Writable } from 'node:stream';
import { CodedError } from '#base/errors.ts';
import { type Output, UsageError } from './output/output.ts';

/** On Windows, Electron is a GUI program, which receives no input from the console. */
function lacksConsoleInput(): boolean {
  return process.platform === 'win32' && process.versions.electron !== undefined;
}

/** Returns whether a person runs the command. If its input or its messages are redirected, it is part of a script. */
export function isOnTerminal(): boolean {
  return process.stderr.isTTY === true && (process.stdin.isTTY === true || lacksConsoleInput());
}

/** Returns whether a reply can be read. A protection must depend on `isOnTerminal` instead. */
export function canPrompt(): boolean {
  return isOnTerminal() && !lacksConsoleInput();
}

/** Resolves with the line that the user typed, or null after Ctrl-C or Ctrl-D. A secret is not echoed. */
export async function prompt(
  question: string,
  output: Output,
  isSecret = false,
): Promise<string | null> {
  const { createInterface } = await import('node:readline');
  // In terminal mode, readline turns off the echo and prints the input itself.
  const discard = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output: discard, terminal: isSecret });
  output.err(question);
  try {
    for await (const line of lines) return line;
    return null;
  } finally {
    lines.close();
    if (isSecret) output.err('\n');
  }
}

/**
 * Shows the plan on a terminal, and throws Cancelled unless the user agrees, or UsageError if no reply can be read. A
 * script needs no consent.
 */
export async function requireConsent(
  plan: string,
  flags: { yes?: true },
  output: Output,
): Promise<void> {
  if (!needsPrompt(flags)) return;
  if (!canPrompt()) {
    output.err(plan);
    const message = 'cannot read a reply from the terminal, so nothing was changed';
    throw new UsageError(message, 'add --yes to confirm');
  }
  const response = await prompt(`${plan}Continue? (yes/no) `, output);
  if (!/^y(es)?$/i.test(response?.trim() ?? '')) {
    throw new CodedError('Cancelled', 'nothing was changed');
  }
}

/** Returns whether `requireConsent` lets the user decline. */
export function needsPrompt({ yes }: { yes?: true }): boolean {
  return !yes && isOnTerminal();
}
