import { ROW_ENCODER } from './row-copies.ts';
import { REVISION_KEY_BYTES, revisionMain, revisionSub } from './schema/revisions.ts';
import type { BinaryDatabase, StoredRow } from './table-cursor.ts';

/** A search costs about as much as this many cursor steps. */
const MAX_STEPS = 3;
/** Opening a cursor costs several searches, so it waits for this many consecutive nearby lookups. */
const MIN_RUN = 8;

/**
 * Reads the values of a list with one cursor over `revisions` instead of a search per key. That works where keys were
 * written in key order, as by an import, a transaction or a queue. Close it before the event-loop tick ends.
 */
export class RevisionCursor {
  readonly #database: BinaryDatabase;
  /** The key of the current lookup. */
  #wanted: Buffer = Buffer.alloc(0);
  #isMatch = false;
  #rows: Iterator<StoredRow> | undefined;
  /** The revision of the cursor's row, or of the last lookup if there is no cursor. */
  #main = 0;
  #sub = 0;
  #run = 0;
  #misses = 0;

  /** `open` opens the table with these options, which make it copy neither keys nor values. */
  constructor(open: (options: object) => BinaryDatabase) {
    this.#database = open({
      keyEncoder: {
        writeKey(key: Uint8Array, target: Uint8Array, start: number): number {
          // The root prefix; see physical-keys.ts.
          target[start] = 0;
          target.set(key, start + 1);
          return start + 1 + key.length;
        },
        readKey: (source: Buffer, start: number): void => {
          const wanted = this.#wanted;
          let at = 0;
          while (at < REVISION_KEY_BYTES && source[start + 1 + at] === wanted[at]) at++;
          this.#isMatch = at === REVISION_KEY_BYTES;
        },
      },
      encoder: { encode: ROW_ENCODER.encode, decode: (shared: Buffer) => shared },
    });
  }

  /** Returns a row as StateStore.peek does, or undefined if the caller must search for it. */
  peek(key: Buffer): Buffer | undefined {
    const main = revisionMain(key);
    const sub = revisionSub(key);
    const minSteps = main === this.#main ? sub - this.#sub : main - this.#main + sub;
    if (main >= this.#main && minSteps > 0 && minSteps <= MAX_STEPS) {
      this.#run++;
    } else {
      // A few keys that were updated later do not end the run.
      if (this.#rows !== undefined && ++this.#misses < MAX_STEPS) return undefined;
      this.close();
    }
    this.#misses = 0;
    this.#main = main;
    this.#sub = sub;
    return this.#run < MIN_RUN ? undefined : this.#stepTo(key);
  }

  close(): void {
    this.#rows?.return?.();
    this.#rows = undefined;
    this.#run = 0;
  }

  #stepTo(key: Buffer): Buffer | undefined {
    this.#wanted = key;
    this.#rows ??= this.#database.getRange({ start: key })[Symbol.iterator]();
    for (let step = 0; step < MAX_STEPS; step++) {
      const row = this.#rows.next();
      if (row.done) break;
      if (this.#isMatch) return row.value.value;
    }
    this.close();
    return undefined;
  }
}
