import { FAIR_UNSENT_BYTES, MAX_CONNECTION_UNSENT_BYTES, MAX_UNSENT_BYTES } from './limits.ts';

/**
 * Counts the unsent bytes of unary responses, for one connection or for all. Streams are not counted: they have their
 * own limits, and a client may need to read a key before it resumes reading its watches.
 */
export class Unsent {
  readonly #all: Unsent | undefined;
  bytes = 0;

  /** `all` is the total for all connections, including this one. */
  constructor(all?: Unsent) {
    this.#all = all;
  }

  add(bytes: number): void {
    this.bytes += bytes;
    if (this.#all !== undefined) this.#all.bytes += bytes;
  }

  /** Whether the client is not reading its responses, so that more would pile up. */
  get isOverLimit(): boolean {
    const isCrowded = (this.#all?.bytes ?? 0) > MAX_UNSENT_BYTES;
    return this.bytes > (isCrowded ? FAIR_UNSENT_BYTES : MAX_CONNECTION_UNSENT_BYTES);
  }
}
