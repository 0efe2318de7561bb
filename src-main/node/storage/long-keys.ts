import {
  CHUNK_BYTES,
  childPrefix,
  decodePointer,
  encodePointer,
  NEXT_ID_KEY,
  type Pointer,
  pointerKey,
  ROOT_PREFIX,
  rowKey,
} from './physical-keys.ts';

type PhysicalGet = (key: Buffer) => Buffer | undefined;

interface Step {
  key: Buffer;
  pointer: Pointer;
}

/** Follows a long key's pointers and returns the physical key of its row, or undefined if a pointer is missing. */
export function findLongRow(get: PhysicalGet, key: Uint8Array): Buffer | undefined {
  let prefix = ROOT_PREFIX;
  let rest = key;
  while (rest.length > CHUNK_BYTES) {
    const value = get(pointerKey(prefix, rest));
    if (value === undefined) return undefined;
    prefix = childPrefix(decodePointer(value).child);
    rest = rest.subarray(CHUNK_BYTES);
  }
  return rowKey(prefix, rest);
}

/**
 * Collects the changes that the long keys of one flush make to one table. Nothing is written until the flush applies
 * `changes`, but reads see the changes collected so far.
 */
export class LongKeyWriter {
  /** Keyed by the physical key as latin1. An undefined value is a deletion. */
  readonly #changes = new Map<string, Buffer | undefined>();
  readonly #get: PhysicalGet;

  constructor(get: PhysicalGet) {
    this.#get = get;
  }

  *changes(): Iterable<[Buffer, Buffer | undefined]> {
    for (const [key, value] of this.#changes) yield [Buffer.from(key, 'latin1'), value];
  }

  put(key: Uint8Array, value: Buffer): void {
    const steps: Step[] = [];
    /** The first step whose pointer had to be created. */
    let firstNew = Number.POSITIVE_INFINITY;
    let prefix = ROOT_PREFIX;
    let rest = key;
    while (rest.length > CHUNK_BYTES) {
      const at = pointerKey(prefix, rest);
      const found = this.#read(at);
      if (found === undefined) firstNew = Math.min(firstNew, steps.length);
      const pointer =
        found === undefined ? { child: this.#takeId(), rows: 0 } : decodePointer(found);
      steps.push({ key: at, pointer });
      prefix = childPrefix(pointer.child);
      rest = rest.subarray(CHUNK_BYTES);
    }
    const row = rowKey(prefix, rest);
    const isNew = this.#read(row) === undefined;
    this.#write(row, value);
    if (!isNew) return;
    // Count the new row in the last node, and each new pointer in its parent node.
    for (let i = steps.length - 1; i >= 0; i--) {
      const step = steps[i] as Step;
      step.pointer.rows++;
      this.#write(step.key, encodePointer(step.pointer));
      if (i < firstNew) break;
    }
  }

  delete(key: Uint8Array): void {
    const steps: Step[] = [];
    let prefix = ROOT_PREFIX;
    let rest = key;
    while (rest.length > CHUNK_BYTES) {
      const at = pointerKey(prefix, rest);
      const found = this.#read(at);
      if (found === undefined) return;
      const pointer = decodePointer(found);
      steps.push({ key: at, pointer });
      prefix = childPrefix(pointer.child);
      rest = rest.subarray(CHUNK_BYTES);
    }
    const row = rowKey(prefix, rest);
    if (this.#read(row) === undefined) return;
    this.#write(row, undefined);
    // Remove a node that has lost its last row, together with its pointer in the parent node.
    for (let i = steps.length - 1; i >= 0; i--) {
      const step = steps[i] as Step;
      step.pointer.rows--;
      if (step.pointer.rows > 0) {
        this.#write(step.key, encodePointer(step.pointer));
        break;
      }
      this.#write(step.key, undefined);
    }
  }

  #takeId(): number {
    const stored = this.#read(NEXT_ID_KEY);
    const id = stored === undefined ? 1 : Number(stored.readBigUInt64BE(0));
    const next = Buffer.alloc(8);
    next.writeBigUInt64BE(BigInt(id + 1));
    this.#write(NEXT_ID_KEY, next);
    return id;
  }

  #read(key: Buffer): Buffer | undefined {
    const name = key.toString('latin1');
    return this.#changes.has(name) ? this.#changes.get(name) : this.#get(key);
  }

  #write(key: Buffer, value: Buffer | undefined): void {
    this.#changes.set(key.toString('latin1'), value);
  }
}
