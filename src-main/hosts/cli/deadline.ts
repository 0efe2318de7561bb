import type { CodedError } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { failure } from '#remote/failure.ts';

/** A time limit for a command. It starts at its first use, so that loading the program does not count. */
export class Deadline {
  readonly #limitMs: number;
  readonly #subject: string;
  readonly #hint: string;
  #signal: AbortSignal | undefined;

  constructor(limitMs: number, subject: string, hint: string) {
    this.#limitMs = limitMs;
    this.#subject = subject;
    this.#hint = hint;
  }

  get signal(): AbortSignal {
    this.#signal ??= AbortSignal.timeout(Math.ceil(this.#limitMs));
    return this.#signal;
  }

  /** `obstacle` names the process that the command was waiting for. */
  error(obstacle?: CodedError): CodedError<ContractErrorCode> {
    const late = `${this.#subject} did not finish within ${this.#limitMs / 1_000} s`;
    const message = obstacle === undefined ? late : `${late}, because ${obstacle.message}`;
    return failure('Timeout', message, obstacle?.hint ?? this.#hint);
  }
}
