/** Starts a read on the live state, and lets it continue on a view if it proves too long for one event-loop tick. */
import type { RangeBounds, Row, TableName } from '../storage/types.ts';
import type { KeySource } from './key-source.ts';
import type { KvState } from './kv-state.ts';
import type { Steps } from './pacer.ts';
import { STEP_ROWS } from './work-meter.ts';

/** A read that has used up its event-loop tick. It holds no cursor, so it can simply be dropped. */
export class PausedRead<T> {
  /** Returns the remaining steps. The view must have been opened before anything else was written. */
  readonly resume: (view: KeySource) => Steps<T>;

  constructor(resume: (view: KeySource) => Steps<T>) {
    this.resume = resume;
  }
}

/** Runs the steps until they are done or the meter is spent. Each step costs `stepRows` in addition to its bytes. */
export function startRead<T>(
  kv: KvState,
  read: (keys: KeySource) => Steps<T>,
  stepRows: number = STEP_ROWS,
): T | PausedRead<T> {
  const store = new MovableStore(kv.store);
  const { head, compactRevision, counts }: KeySource = kv;
  const keys = { store, head, compactRevision, counts };
  const steps = read(keys);
  try {
    while (!kv.meter.isSpent) {
      const step = steps.next();
      if (step.done) return step.value;
      kv.meter.spend(step.value, stepRows);
    }
  } finally {
    store.closeCursors();
  }
  return new PausedRead((view) => {
    store.source = view.store;
    keys.counts = view.counts;
    return steps;
  });
}

/** A store whose open ranges continue in another source with the same rows. */
class MovableStore {
  source: KeySource['store'];
  readonly #cursors = new Set<Iterator<Row>>();

  constructor(source: KeySource['store']) {
    this.source = source;
  }

  get(table: TableName, key: Uint8Array): Buffer | undefined {
    return this.source.get(table, key);
  }

  *range(table: TableName, bounds: RangeBounds): Generator<Row, undefined> {
    const { source } = this;
    const cursor = source.range(table, bounds)[Symbol.iterator]();
    this.#cursors.add(cursor);
    try {
      for (let row = cursor.next(); !row.done; row = cursor.next()) {
        yield row.value;
        if (this.source === source) continue;
        yield* this.source.range(table, boundsAfter(bounds, row.value.key));
        return;
      }
    } finally {
      if (this.#cursors.delete(cursor)) cursor.return?.();
    }
  }

  closeCursors(): void {
    for (const cursor of this.#cursors) cursor.return?.();
    this.#cursors.clear();
  }
}

/** Returns the bounds of the rows that follow `key` in the direction of the scan. */
function boundsAfter(bounds: RangeBounds, key: Buffer): RangeBounds {
  const rest = bounds.reverse ? { ...bounds, lt: key } : { ...bounds, gt: key };
  delete rest[bounds.reverse ? 'lte' : 'gte'];
  return rest;
}
