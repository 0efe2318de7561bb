/** Prompts on the terminal. */
import { closeSync, openSync } from 'node:fs';
import { type Readable, Writable } from 'node:stream';
import { succeeds } from '#base/or-else.ts';
import { failure } from '#remote/failure.ts';
import { type Output, UsageError } from './output/output.ts';
import { cutItems } from './output/terminal.ts';

/** The terminal of this process, wherever its standard input comes from. */
const TERMINAL = process.platform === 'win32' ? '\\\\.\\CONIN$' : '/dev/tty';

export interface Consent {
  /** Complete lines. The indented ones are cut to the terminal's width. */
  plan: string;
  /** One sentence with the totals and the cluster, because the plan may scroll away. */
  question: string;
  /** Standard input had the command's data. */
  followsInput?: boolean;
}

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

/** Like `canPrompt`, for a command that has read its standard input. cron and CI have no terminal to open. */
function canPromptAfterInput(): boolean {
  if (process.stderr.isTTY !== true || lacksConsoleInput()) return false;
  return succeeds(() => closeSync(openSync(TERMINAL, 'r')));
}

/** Resolves with the line that the user typed, or null after Ctrl-C or Ctrl-D. A secret is not echoed. */
export async function prompt(
  question: string,
  output: Output,
  isSecret = false,
  input: Readable = process.stdin,
): Promise<string | null> {
  const { createInterface } = await import('node:readline');
  // In terminal mode, readline turns off the echo and prints the input itself.
  const discard = new Writable({ write: (_chunk, _encoding, done) => done() });
  using lines = createInterface({ input, output: discard, terminal: isSecret });
  output.err(question);
  const { value: reply = null } = await lines[Symbol.asyncIterator]().next();
  // The terminal has not echoed the end of the line in these cases.
  if (isSecret || reply === null) output.err('\n');
  return reply;
}

/**
 * Shows the plan and prompts, unless --yes is given. Throws Cancelled unless the user agrees, and UsageError if no reply
 * can be read, as in a script.
 */
export async function requireConsent(
  { plan, question, followsInput }: Consent,
  flags: { yes?: true },
  output: Output,
): Promise<void> {
  if (flags.yes) return;
  if (!(followsInput ? canPromptAfterInput() : canPrompt())) {
    output.err(`${plan}${question}\n`);
    const message = 'cannot prompt, because there is no terminal; nothing was changed';
    throw new UsageError(message, 'add --yes to confirm');
  }
  const text = `${cutItems(plan, process.stderr)}${question} Continue? (yes/no) `;
  const response = await (followsInput ? promptOnTerminal : prompt)(text, output);
  if (!/^y(es)?$/i.test(response?.trim() ?? '')) {
    throw failure('Cancelled', 'nothing was changed');
  }
}

async function promptOnTerminal(question: string, output: Output): Promise<string | null> {
  const { ReadStream } = await import('node:tty');
  const terminal = new ReadStream(openSync(TERMINAL, 'r'));
  return prompt(question, output, false, terminal).finally(() => terminal.destroy());
}
