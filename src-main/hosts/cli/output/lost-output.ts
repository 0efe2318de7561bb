/** Turns output that was not written into a failure of the command, whichever command it is. */
import type { Command } from 'commander';
import { CodedError } from '#base/errors.ts';
import { OutputError } from '#base/standard-stream.ts';
import { EXIT_FAILURE, EXIT_OK, EXIT_WARNING, type Output, printError } from './output.ts';

/** The commands that change a cluster, a file or a setting, and then print a report. */
const CHANGING = [
  /^(fault|backup|members (?!list$).+|nodes .+)$/,
  /^storage (?!growth$)/,
  /^clusters (?!list$|status$)/,
  /^connections (?!list$|test$|export$)/,
  /^keys (put|restore|revert|copy|move|delete|lease|import|cancel|undo|resume|forget)$/,
];
/** A lost report is repeated on stderr up to this length. */
const MAX_REPORT_CHARS = 4_096;

export class LostOutputCheck {
  /** The output to give to the command. */
  readonly output: Output;
  readonly #plain: Output;
  /** What a command that changes something has printed. It is undefined for other commands. */
  #report: string | undefined;
  #isReported = false;

  constructor(plain: Output) {
    this.#plain = plain;
    this.output = {
      ...plain,
      out: (text) => {
        if (this.#report !== undefined)
          this.#report = (this.#report + text).slice(0, MAX_REPORT_CHARS);
        plain.out(text);
      },
      failed: (error) => {
        this.#isReported ||= error instanceof OutputError;
        plain.failed?.(error);
      },
    };
  }

  /** Call it before the command's action runs. */
  starts(command: Command): void {
    if (makesChanges(command)) this.#report = '';
  }

  /** Waits until all output is written, and returns the final exit code. */
  async finish(exitCode: number): Promise<number> {
    const isSuccess = exitCode === EXIT_OK || exitCode === EXIT_WARNING;
    try {
      await this.#plain.flush?.();
    } catch (error) {
      if (!this.#isReported) this.#print(error, isSuccess);
      return isSuccess ? EXIT_FAILURE : exitCode;
    }
    // A lost warning cannot be reported, except by the exit code.
    return exitCode === EXIT_OK && (await this.#plain.hasLostMessages?.())
      ? EXIT_FAILURE
      : exitCode;
  }

  #print(error: unknown, isSuccess: boolean): void {
    if (!this.#report || !(error instanceof OutputError)) {
      printError(this.#plain, error);
      return;
    }
    this.#plain.err(`${this.#report.trimEnd()}\n`);
    const hint = isSuccess
      ? 'the command succeeded and its changes were made, so do not repeat it; its report is printed above'
      : 'the command may have made changes; read its report above before you repeat it';
    printError(this.#plain, new CodedError(error.code, error.message, { hint }));
  }
}

function makesChanges(command: Command): boolean {
  const { dryRun, output = '-' } = command.opts<{ dryRun?: true; output?: string }>();
  const group = command.parent?.parent ? `${command.parent.name()} ` : '';
  const isChanging = CHANGING.some((pattern) => pattern.test(group + command.name()));
  return dryRun !== true && (isChanging || output !== '-');
}
