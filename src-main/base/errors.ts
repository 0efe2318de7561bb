import type { Text } from './message.ts';

/**
 * An error that a caller can act on: a stable code, a one-line message and, where known, the next step.
 * The module that throws it defines the code, which is mapped at each boundary (gRPC, contract, exit code).
 */
export class CodedError<Code extends string = string> extends Error {
  override readonly name = 'CodedError';
  readonly code: Code;
  readonly hint: string | undefined;
  /** The message and the hint as they were given, with their ids if they come from a catalogue. */
  readonly text: Text;
  readonly hintText: Text | undefined;

  constructor(code: Code, text: Text, options: { hint?: Text | undefined; cause?: unknown } = {}) {
    super(String(text), options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.hint = options.hint?.toString();
    this.text = text;
    this.hintText = options.hint;
  }
}

/** Returns whether a thrown value is a CodedError with one of these codes. */
export function hasCode<Code extends string>(
  error: unknown,
  ...codes: Code[]
): error is CodedError<Code> {
  return error instanceof CodedError && codes.includes(error.code);
}

/** Returns a handler for a promise's `catch` that turns the error with this code into `fallback`, and rethrows any other. */
export function fallbackOn<const T>(code: string, fallback: T): (error: unknown) => T {
  return (error) => {
    if (hasCode(error, code)) return fallback;
    throw error;
  };
}

/** Returns the English message of any thrown value. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Like `errorMessage`, but keeps the message id. Use it when the error becomes a parameter of another message. */
export function errorText(error: unknown): Text {
  return error instanceof CodedError ? error.text : errorMessage(error);
}

/**
 * An error caused by a client, for which a stack trace is useless. Capturing one costs several times as much as the
 * rest of a rejected request, and a client may repeat that request indefinitely.
 */
export class StacklessError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message, options);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Returns the code of a system error, such as ENOENT, or undefined for any other value. */
export function systemErrorCode(error: unknown): string | undefined {
  const isSystemError = error instanceof Error && 'code' in error;
  return isSystemError && typeof error.code === 'string' ? error.code : undefined;
}

/** Returns a handler for a promise's `catch` that turns a missing file into `fallback`, and rethrows any other error. */
export function ifMissing<const T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (systemErrorCode(error) === 'ENOENT') return fallback;
    throw error;
  };
}

/** Returns whether a write failed for lack of space, or on a quota or a file size limit. */
export function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT', 'EFBIG'].includes(systemErrorCode(error) ?? '');
}
