/** A hash table is rebuilt when it is this full. */
const MAX_LOAD = 0.75;
const FIRST_SLOTS = 1_024;

/**
 * Maps each existing key to the revision of its current version. It stores a 53-bit hash instead of the key, so a
 * million keys of any length take 32 MiB.
 */
export class CurrentRevisions {
  /** Pairs of hash and revision. A revision of 0 marks an empty slot. */
  #slots = new Float64Array(2 * FIRST_SLOTS);
  #size = 0;

  set(key: Uint8Array, revision: number): void {
    if (2 * this.#size >= MAX_LOAD * this.#slots.length) this.#grow();
    this.#insert(hashOf(key), revision);
    this.#size += 1;
  }

  /** Returns 0 for a key that does not exist. */
  get(key: Uint8Array): number {
    return this.#slots[this.#find(hashOf(key)) + 1] as number;
  }

  #find(hash: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = (hash << 1) & mask;
    while (slots[at + 1] !== 0 && slots[at] !== hash) at = (at + 2) & mask;
    return at;
  }

  #insert(hash: number, revision: number): void {
    const at = this.#find(hash);
    this.#slots[at] = hash;
    this.#slots[at + 1] = revision;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Float64Array(2 * old.length);
    for (let at = 0; at < old.length; at += 2) {
      if (old[at + 1] !== 0) this.#insert(old[at] as number, old[at + 1] as number);
    }
  }
}

/** Combines two multiplicative 32-bit hashes into an integer that a double holds exactly. */
function hashOf(key: Uint8Array): number {
  let low = 0x811c9dc5;
  let high = key.length;
  for (let i = 0; i < key.length; i++) {
    const byte = key[i] as number;
    low = Math.imul(low ^ byte, 0x9e3779b1);
    low ^= low >>> 15;
    high = Math.imul(high ^ byte, 0x5bd1e995);
    high ^= high >>> 13;
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}
