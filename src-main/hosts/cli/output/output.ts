import { fstatSync } from 'node:fs';
import { CodedError, errorMessage } from '#base/errors.ts';
import { StandardStream, standardOutput } from '#base/standard-stream.ts';
import { shownName } from '#common/escapes.ts';
import { wrapProse } from './wrap.ts';

export const EXIT_OK = 0;
export const EXIT_FAILURE = 1;
export const EXIT_USAGE = 2;
/** There is a result, but it comes with a warning, such as a damaged snapshot. */
export const EXIT_WARNING = 3;

/** The output of a command. Results go to `out`, and all other messages to `err`. */
export interface Output {
  /** Prints a result. If that fails, the command runs to its end and then fails; see lost-output.ts. */
  out(text: string): void;
  err(text: string): void;
  /**
   * Writes a result that the rest of the command depends on, or part of a long one, with backpressure. Resolves with
   * false once the reader has gone. Throws OutputError.
   */
  write(data: string | Uint8Array): Promise<boolean>;
  /** Resolves once all results are written, and synced if they go to a file. Throws OutputError. */
  flush?(): Promise<void>;
  /** Resolves with whether a message for `err` could not be written. */
  hasLostMessages?(): Promise<boolean>;
  /** Returns whether another program reads the results, through a buffer. */
  isPipe?(): boolean;
  /** Replaces the progress line on a terminal. An empty text removes it. */
  progress?(text: string): void;
  /** Receives the error that ends the command, after it has been printed. */
  failed?(error: unknown): void;
  /** Marks the results as read from a damaged snapshot: in the exit code, and in each line if they are JSON lines. */
  markDamaged?(isJsonLines: boolean): void;
}

export function processOutput(): Output {
  // The logger of a command's own app writes to stderr directly, and must not crash the process if that fails.
  process.stderr.on('error', () => {});
  const stderr = new StandardStream('standard error', process.stderr);
  const isPipe = (): boolean => {
    const stdout = fstatSync(process.stdout.fd);
    // On Windows, `isFIFO` and `isSocket` are always false.
    return !stdout.isFile() && !stdout.isCharacterDevice();
  };
  const err = (text: string): void => stderr.send(wrapProse(text, process.stderr));
  return { ...streamOutput(standardOutput(), stderr), err, isPipe };
}

export function streamOutput(stdout: StandardStream, stderr: StandardStream): Output {
  return {
    out: (text) => stdout.send(text),
    err: (text) => stderr.send(text),
    progress: (text) => stderr.send(`\r\x1b[K${text}`),
    write: (data) => stdout.write(data),
    flush: () => stdout.flush(),
    hasLostMessages: () => stderr.hasFailed(),
  };
}

/** Invalid arguments. The command exits with EXIT_USAGE. */
export class UsageError extends CodedError<'Usage'> {
  constructor(message: string, hint: string) {
    super('Usage', message, { hint });
  }
}

/** Prints an error on one line, followed by its hint. */
export function printError(output: Output, error: unknown): void {
  output.err(`raftdeck: ${shownName(errorMessage(error).replaceAll('\n', ' '))}\n`);
  if (error instanceof CodedError && error.hint !== undefined) {
    output.err(`hint: ${error.hint}\n`);
  }
  output.failed?.(error);
}

export function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

/** Returns the line of JSON that describes a failure. */
export function failureJson(error: unknown): string {
  const { code = 'Internal', hint } = error instanceof CodedError ? error : {};
  return jsonLine({ ok: false, error: { code, message: errorMessage(error), hint } });
}
