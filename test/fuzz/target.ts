import type { Random } from '#base/prng.ts';

/** An entry point of the product that accepts untrusted bytes. */
export interface Target {
  /** Valid inputs from which mutations start. At least one is required. */
  seeds: readonly Buffer[];
  /** Generates an input without mutation. Returns undefined to fall back to a mutated seed. */
  generate?: (random: Random) => Buffer | undefined;
  /** Inputs are truncated to this length. Default: MAX_INPUT_BYTES. */
  maxInputBytes?: number;
  /** Generates a valid value and throws unless it survives a round trip. Runs alongside the inputs. */
  roundTrip?(random: Random): void | Promise<void>;
  /**
   * Runs one input. Resolves if the product accepts it or rejects it as documented. Throws on any other error and on an
   * incorrect response.
   */
  run(input: Buffer): void | Promise<void>;
  /** Throws on side effects that a run does not reveal, such as a logged error or a leaked connection. */
  check?(): void | Promise<void>;
  close?(): Promise<void>;
}

export const MAX_INPUT_BYTES: number = 64 * 1024;

/** `random` is used to generate the seeds. */
export type MakeTarget = (random: Random) => Target | Promise<Target>;

/** An incorrect response or an undocumented error. */
export class Finding extends Error {
  override readonly name = 'Finding';
}

/** Ignores a documented rejection (a CodedError with one of these codes) and rethrows any other error. */
export function refusedBy(codes: readonly string[], error: unknown): void {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (!(error instanceof Error) || error.name !== 'CodedError' || !codes.includes(code)) {
    throw error;
  }
}
