import { ROW_ENCODER } from './row-copies.ts';

/** Longer keys and values get their own buffers. */
const SHORT_BYTES = 64;

/** Reusable memory for one short key or value, with a lazily created view for each length. */
class Slot {
  readonly #memory: Buffer = Buffer.allocUnsafeSlow(SHORT_BYTES);
  readonly #views: (Buffer | undefined)[] = Array.from({ length: SHORT_BYTES + 1 });
  /** The same views without their first byte. */
  readonly #rests: (Buffer | undefined)[] = Array.from({ length: SHORT_BYTES + 1 });

  copy(source: Uint8Array, start: number, bytes: number): Buffer {
    const memory = this.#memory;
    for (let i = 0; i < bytes; i++) memory[i] = source[start + i] as number;
    this.#views[bytes] ??= memory.subarray(0, bytes);
    return this.#views[bytes];
  }

  rest(bytes: number): Buffer {
    this.#rests[bytes] ??= this.#memory.subarray(1, bytes);
    return this.#rests[bytes];
  }
}

/**
 * Decodes rows into reused memory. In a scan of 10,000 keys, allocating a buffer per row costs more than finding the
 * rows. A row stays valid until the second next one is read, because a merge reads one row ahead. Supports one scan at
 * a time.
 */
export class LentRows {
  readonly #keys = [new Slot(), new Slot()] as const;
  readonly #values = [new Slot(), new Slot()] as const;
  #at: 0 | 1 = 0;
  #isShort = false;

  /** Options for the lmdb table, which reads each row's key before its value. */
  readonly options = {
    keyEncoder: {
      writeKey(key: Uint8Array, target: Uint8Array, start: number): number {
        target.set(key, start);
        return start + key.length;
      },
      readKey: (source: Buffer, start: number, end: number): Buffer => {
        this.#isShort = end - start <= SHORT_BYTES;
        // A long key may be a pointer that the scan skips, so it must not overwrite the previous row's slot.
        if (!this.#isShort) return Buffer.from(source.subarray(start, end));
        this.#at = this.#at === 0 ? 1 : 0;
        return this.#keys[this.#at].copy(source, start, end - start);
      },
    },
    encoder: {
      encode: ROW_ENCODER.encode,
      decode: (shared: Buffer): Buffer =>
        this.#isShort && shared.length <= SHORT_BYTES
          ? this.#values[this.#at].copy(shared, 0, shared.length)
          : ROW_ENCODER.decode(shared),
    },
  };

  /** Returns the last read key without its first byte. */
  withoutFirstByte(key: Buffer): Buffer {
    return key.length > SHORT_BYTES ? key.subarray(1) : this.#keys[this.#at].rest(key.length);
  }
}
