import { CodedError, errorMessage } from '#base/errors.ts';
import { shownName } from '#contract/escapes.ts';

export const EXIT_OK = 0;
export const EXIT_FAILURE = 1;
export const EXIT_USAGE = 2;
/** There is a result, but it comes with a warning, such as a damaged snapshot. */
export const EXIT_WARNING = 3;

/** The output of a command. Results go to `out`, and all other messages to `err`. */
export interface Output {
  out(text: string): void;
  err(text: string): void;
  /** Writes part of a long result, with backpressure. Resolves with false once the reader has gone. */
  write(data: string | Uint8Array): Promise<boolean>;
  /** Replaces the progress line on a terminal. An empty text removes it. */
  progress?(text: string): void;
  /** Receives the error that ends the command, after it has been printed. */
  failed?(error: unknown): void;
  /** Marks the results as read from a damaged snapshot: in the exit code, and in each line if they are JSON lines. */
  markDamaged?(isJsonLines: boolean): void;
}

export function processOutput(): Output {
  for (const stream of [process.stdout, process.stderr]) {
    // A closed pipe (`| head`) must not crash the process while it runs nodes.
    stream.on('error', () => {});
  }
  return {
    out: (text) => void process.stdout.write(text),
    err: (text) => void process.stderr.write(text),
    progress: (text) => void process.stderr.write(`\r\x1b[K${text}`),
    write: (data) =>
      new Promise((resolve) => {
        process.stdout.write(data, (error) => resolve(error == null));
      }),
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

/** Returns the line of JSON that describes a failure. */
export function failureJson(error: unknown): string {
  const { code = 'Internal', hint } = error instanceof CodedError ? error : {};
  return `${JSON.stringify({ ok: false, error: { code, message: errorMessage(error), hint } })}\n`;
}
