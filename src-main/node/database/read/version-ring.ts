/** Null means that the key does not exist. */
export type Version = Buffer | null;

/**
 * A ring entry is the key length, the version length, the key and the version. A version is never empty, so length 0
 * means null.
 */
const LENGTHS_BYTES = 8;
/** An index slot is a key's hash and the position of its entry. */
const SLOT = 2;
/** A bucket has four slots, which fit in one CPU cache line. */
const BUCKET = 4 * SLOT;
/** Ring bytes per bucket. Entries of 250 bytes fill half of the slots. */
const BUCKET_SHARE = 512;
const NONE = -1;

/**
 * Maps keys to versions in a fixed-size ring buffer, where new entries overwrite the oldest. It avoids objects, because
 * with a Map of buffers, garbage collection took a sixth of a node's time under key churn.
 */
export class VersionRing {
  readonly #ring: Buffer;
  readonly #index: Float64Array;
  /**
   * Positions only increase, and an entry's offset is its position modulo the size. Entries before `#start` are
   * evicted.
   */
  #start = 1;
  #end = 1;

  /** `bytes` is a power of two, and larger than any entry. */
  constructor(bytes: number) {
    this.#ring = Buffer.alloc(bytes);
    this.#index = new Float64Array((bytes / BUCKET_SHARE) * BUCKET);
  }

  /** True if nothing has been set since the last `clear`. */
  get isEmpty(): boolean {
    return this.#start === this.#end;
  }

  /** True if each new entry evicts older ones. */
  get isFull(): boolean {
    return this.#end - this.#start === this.#ring.length;
  }

  has(key: Uint8Array): boolean {
    return this.#slotOf(key, hashOf(key)) !== NONE;
  }

  /** Returns a view, which the next `set` may overwrite. */
  get(key: Uint8Array): Version | undefined {
    const slot = this.#slotOf(key, hashOf(key));
    if (slot === NONE) return undefined;
    const at = this.#entryAt(slot);
    const length = this.#ring.readUInt32LE(at + 4);
    const from = at + LENGTHS_BYTES + key.length;
    return length === 0 ? null : this.#ring.subarray(from, from + length);
  }

  /** Copies the key and the version. */
  set(key: Uint8Array, version: Version): void {
    const hash = hashOf(key);
    const length = version?.length ?? 0;
    let slot = this.#slotOf(key, hash);
    if (slot === NONE || this.#ring.readUInt32LE(this.#entryAt(slot) + 4) !== length) {
      if (slot === NONE) slot = this.#oldestSlot(hash);
      this.#index[slot] = hash;
      this.#index[slot + 1] = this.#append(key, length);
    }
    if (version !== null) this.#ring.set(version, this.#entryAt(slot) + LENGTHS_BYTES + key.length);
  }

  delete(key: Uint8Array): void {
    const slot = this.#slotOf(key, hashOf(key));
    if (slot !== NONE) this.#index[slot + 1] = 0;
  }

  clear(): void {
    this.#start = this.#end;
  }

  /** Appends an entry and returns its position. The caller writes the version. */
  #append(key: Uint8Array, versionBytes: number): number {
    const ring = this.#ring;
    const bytes = LENGTHS_BYTES + key.length + versionBytes;
    const left = ring.length - this.#offsetOf(this.#end);
    const position = bytes > left ? this.#end + left : this.#end;
    this.#end = position + bytes;
    this.#start = Math.max(this.#start, this.#end - ring.length);
    const at = this.#offsetOf(position);
    ring.writeUInt32LE(key.length, at);
    ring.writeUInt32LE(versionBytes, at + 4);
    ring.set(key, at + LENGTHS_BYTES);
    return position;
  }

  #slotOf(key: Uint8Array, hash: number): number {
    const first = this.#bucketOf(hash);
    for (let slot = first; slot < first + BUCKET; slot += SLOT) {
      if (this.#index[slot] !== hash || this.#positionIn(slot) < this.#start) continue;
      if (this.#isAt(key, this.#entryAt(slot))) return slot;
    }
    return NONE;
  }

  #oldestSlot(hash: number): number {
    const first = this.#bucketOf(hash);
    let oldest = first;
    for (let slot = first + SLOT; slot < first + BUCKET; slot += SLOT) {
      if (this.#positionIn(slot) < this.#positionIn(oldest)) oldest = slot;
    }
    return oldest;
  }

  #isAt(key: Uint8Array, at: number): boolean {
    const ring = this.#ring;
    return ring.readUInt32LE(at) === key.length && standsAt(key, ring, at + LENGTHS_BYTES);
  }

  #bucketOf(hash: number): number {
    return (hash * BUCKET) & (this.#index.length - 1);
  }

  #positionIn(slot: number): number {
    return this.#index[slot + 1] as number;
  }

  #entryAt(slot: number): number {
    return this.#offsetOf(this.#positionIn(slot));
  }

  #offsetOf(position: number): number {
    return position & (this.#ring.length - 1);
  }
}

/** Returns true if `bytes` contains `key` at the offset. For short keys this is faster than `Buffer.compare`. */
export function standsAt(key: Uint8Array, bytes: Uint8Array, at: number): boolean {
  for (let i = 0; i < key.length; i++) if (bytes[at + i] !== key[i]) return false;
  return true;
}

/** FNV-1a, folded to a small integer. Colliding keys only evict each other. */
export function hashOf(key: Uint8Array): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ (key[i] as number), 0x01000193);
  return (hash ^ (hash >>> 15)) & 0x3fffffff;
}
