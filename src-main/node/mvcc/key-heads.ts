import type { VersionNumbers } from '../storage/schema/current.ts';

/** The maximum number of cached keys, at about 200 bytes each. */
export const MAX_HEADS = 64 * 1024;
/** Longer keys are not cached, because they would use too much memory. */
const MAX_KEY_BYTES = 256;

/**
 * Caches the revision numbers of recently written keys, so that a put need not read the row that it replaces. Every
 * change to a key must be reported here.
 *
 * Keys are written to the young generation. When it is full, it replaces the old generation, which is dropped.
 */
export class KeyHeads {
  readonly #limit: number;
  #young = new Map<string, VersionNumbers>();
  #old = new Map<string, VersionNumbers>();

  constructor(maxHeads = MAX_HEADS) {
    this.#limit = Math.ceil(maxHeads / 2);
  }

  get size(): number {
    return this.#young.size + this.#old.size;
  }

  /** Returns undefined on a cache miss. The key may still exist. */
  get(name: string | undefined): VersionNumbers | undefined {
    if (name === undefined) return undefined;
    return this.#young.get(name) ?? this.#old.get(name);
  }

  set(name: string | undefined, numbers: VersionNumbers): void {
    if (name === undefined) return;
    if (this.#young.size >= this.#limit && !this.#young.has(name)) {
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#young.set(name, numbers);
    // The old generation must not keep an outdated entry.
    if (this.#old.size > 0) this.#old.delete(name);
  }

  delete(name: string | undefined): void {
    if (name === undefined) return;
    this.#young.delete(name);
    this.#old.delete(name);
  }

  clear(): void {
    this.#young.clear();
    this.#old.clear();
  }
}

/** Returns the cache key, or undefined if the key is too long. */
export function headName(key: Buffer): string | undefined {
  // latin1 maps each byte to one character, so distinct keys stay distinct.
  return key.length <= MAX_KEY_BYTES ? key.toString('latin1') : undefined;
}
