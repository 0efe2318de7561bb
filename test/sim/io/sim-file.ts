import type { Chance } from '../chance.ts';

/** The unit of atomic disk writes. */
const SECTOR_BYTES = 512;

interface Write {
  kind: 'write';
  position: number;
  bytes: Buffer;
}
interface Truncation {
  kind: 'truncate';
  length: number;
}
type Change = Write | Truncation;

/** A growable byte array. */
class Contents {
  #bytes: Buffer;
  length: number;

  constructor(bytes: Buffer = Buffer.alloc(0)) {
    this.#bytes = bytes;
    this.length = bytes.length;
  }

  apply(change: Change): void {
    if (change.kind === 'truncate') {
      if (change.length > this.length) this.#reserve(change.length);
      else this.#bytes.fill(0, change.length, this.length);
      this.length = change.length;
      return;
    }
    const end = change.position + change.bytes.length;
    this.#reserve(end);
    change.bytes.copy(this.#bytes, change.position);
    this.length = Math.max(this.length, end);
  }

  copy(): Buffer {
    return Buffer.from(this.#bytes.subarray(0, this.length));
  }

  flip(bit: number): void {
    const at = bit >> 3;
    this.#bytes[at] = (this.#bytes[at] as number) ^ (1 << (bit & 7));
  }

  #reserve(length: number): void {
    if (length <= this.#bytes.length) return;
    const grown = Buffer.alloc(Math.max(length, this.#bytes.length * 2, 4096));
    this.#bytes.copy(grown, 0, 0, this.length);
    this.#bytes = grown;
  }
}

/**
 * Updates a lost write with a newer one. It may still reach the disk in a power cut, but must not overwrite newer data.
 */
function overwrite(lost: Write, newer: Write): void {
  const start = Math.max(lost.position, newer.position);
  const end = Math.min(lost.position + lost.bytes.length, newer.position + newer.bytes.length);
  if (start >= end) return;
  newer.bytes.copy(lost.bytes, start - lost.position, start - newer.position, end - newer.position);
}

/** A file with a page cache: the contents that processes see, and the durable contents. */
export class SimFile {
  #cache = new Contents();
  #durable = new Contents();
  /** Changes that are only in the cache, oldest first. */
  #dirty: Change[] = [];
  /** Writes lost by a failed or faked sync. Processes see them, but no later sync writes them. */
  #phantom: Write[] = [];
  /** Truncations from such a sync. The file system keeps them in its journal, which the next sync writes in order. */
  #owed: Truncation[] = [];
  /** The number of changes that have left `#dirty`. */
  #settled = 0;

  get length(): number {
    return this.#cache.length;
  }

  read(): Buffer {
    return this.#cache.copy();
  }

  durableBytes(): Buffer {
    return this.#durable.copy();
  }

  get isDurable(): boolean {
    return [this.#dirty, this.#phantom, this.#owed].every((changes) => changes.length === 0);
  }

  write(bytes: Uint8Array, position: number): void {
    this.#change({ kind: 'write', position, bytes: Buffer.from(bytes) });
  }

  truncate(length: number): void {
    this.#change({ kind: 'truncate', length });
  }

  /** The number of the last change, which a sync that starts now covers. */
  get lastChange(): number {
    return this.#settled + this.#dirty.length;
  }

  /** Makes the changes up to that number durable. */
  synced(upTo: number): void {
    for (const change of [...this.#owed.splice(0), ...this.#settle(upTo)]) {
      this.#durable.apply(change);
      if (change.kind === 'write') for (const lost of this.#phantom) overwrite(lost, change);
    }
  }

  /** Marks the changes as clean without writing them, as the kernel does after a failed sync. */
  syncFailed(upTo: number): void {
    for (const change of this.#settle(upTo)) {
      if (change.kind === 'write') this.#phantom.push(change);
      else this.#owed.push(change);
    }
  }

  /**
   * Simulates a power cut, which keeps none or some of the unsynced changes. With `tears` it keeps all but part of the
   * last one. Returns the numbers of lost and torn changes.
   */
  powerCut(chance: Chance, tears = false): { lost: number; torn: number } {
    const pending = [...this.#owed, ...this.#phantom, ...this.#dirty];
    let applied = 0;
    let torn = 0;
    if (pending.length > 0 && tears) {
      for (const change of pending.slice(0, -1)) this.#durable.apply(change);
      applied = pending.length - 1;
      torn = this.#cutShort(pending.at(-1) as Change, chance) ? 1 : 0;
    } else if (pending.length > 0 && chance.happens(0.6)) {
      const kept = chance.integer(0, pending.length);
      const inOrder = chance.happens(0.6);
      pending.forEach((change, i) => {
        if (inOrder ? i < kept : chance.happens(0.5)) {
          this.#durable.apply(change);
          applied++;
        } else if ((i === kept || !inOrder) && this.#tear(change, chance)) torn++;
      });
    }
    this.#dirty = [];
    this.#phantom = [];
    this.#owed = [];
    this.#cache = new Contents(this.#durable.copy());
    return { lost: pending.length - applied - torn, torn };
  }

  /** Simulates bit rot. */
  flipBit(bit: number): void {
    this.#durable.flip(bit);
    this.#cache.flip(bit);
  }

  #settle(upTo: number): Change[] {
    const settled = this.#dirty.splice(0, Math.max(0, upTo - this.#settled));
    this.#settled += settled.length;
    return settled;
  }

  #change(change: Change): void {
    this.#cache.apply(change);
    this.#dirty.push(change);
  }

  /** Applies only the beginning of a write. */
  #cutShort(change: Change, chance: Chance): boolean {
    if (change.kind === 'truncate' || change.bytes.length < 2) return false;
    const bytes = change.bytes.subarray(0, chance.integer(1, change.bytes.length - 1));
    this.#durable.apply({ ...change, bytes });
    return true;
  }

  /** Applies some sectors of a write. The file may grow without all of its contents. */
  #tear(change: Change, chance: Chance): boolean {
    if (change.kind === 'truncate') return false;
    let written = false;
    const { position, bytes } = change;
    const upTo = chance.happens(0.5) ? chance.integer(0, bytes.length) : bytes.length;
    for (let at = 0; at < upTo;) {
      const sectorEnd = Math.floor((position + at) / SECTOR_BYTES + 1) * SECTOR_BYTES;
      const end = Math.min(upTo, sectorEnd - position);
      if (chance.happens(0.6)) {
        const part = bytes.subarray(at, end);
        this.#durable.apply({ kind: 'write', position: position + at, bytes: part });
        written = true;
      }
      at = end;
    }
    return written;
  }
}
