import { nameOf } from '#base/bytes.ts';
import { type BulkStep, requestBytes, StepBatcher } from '../bulk-change.ts';
import { MAX_BYTES_IN_FLIGHT, type WriteWindow } from './write-window.ts';

/** The steps of one transaction. */
export interface Batch {
  steps: readonly BulkStep[];
  /** Includes the previous values, which are journaled but not sent. */
  heldBytes: number;
}

/** Reads steps and groups them into batches. The next round is read while the current one is in flight. */
export class BatchQueue {
  readonly batcher = new StepBatcher();
  readonly #source: AsyncGenerator<BulkStep>;
  readonly #window: WriteWindow;
  readonly #signal: AbortSignal | undefined;
  readonly #ready: Batch[] = [];
  #heldBytes = 0;
  #hasEnded = false;
  #prefetch: Promise<void> = Promise.resolve();

  constructor(
    steps: AsyncIterable<BulkStep> | Iterable<BulkStep>,
    window: WriteWindow,
    signal: AbortSignal | undefined,
  ) {
    this.#source = (async function* () {
      yield* steps;
    })();
    this.#window = window;
    this.#signal = signal;
  }

  /** Returns the batches of the next round, and none after the last. Throws the errors of the source. */
  async take(): Promise<Batch[]> {
    await this.#prefetch;
    await this.#fill(this.#window.size);
    const round = untilRepeatedKey(this.#window.fit(this.#ready));
    this.#ready.splice(0, round.length);
    for (const { heldBytes } of round) this.#heldBytes -= heldBytes;
    this.#prefetch = this.#fill(this.#window.laterSize);
    // Prevents an unhandled rejection. The next call throws the error.
    this.#prefetch.catch(() => {});
    return round;
  }

  /** Stops reading, and lets the source close its files. */
  async close(): Promise<void> {
    this.#hasEnded = true;
    await this.#source.return(undefined);
  }

  async #fill(count: number): Promise<void> {
    const isFull = () => this.#ready.length >= count || this.#heldBytes >= MAX_BYTES_IN_FLIGHT;
    while (!this.#hasEnded && !this.#signal?.aborted && !isFull()) {
      const { done, value } = await this.#source.next();
      if (done === true) this.#hasEnded = true;
      const steps = done === true ? this.batcher.take() : this.batcher.add(value);
      if (steps === null) continue;
      const heldBytes = requestBytes(steps) + previousBytes(steps);
      this.#ready.push({ steps, heldBytes });
      this.#heldBytes += heldBytes;
    }
  }
}

/** Transactions that are in flight together are applied in any order, so a key must not occur in two of them. */
function untilRepeatedKey(batches: Batch[]): Batch[] {
  if (batches.length < 2) return batches;
  const seen = new Set<string>();
  for (const [index, { steps }] of batches.entries()) {
    const names = steps.flatMap(({ changes }) => changes.map(({ key }) => nameOf(key)));
    if (names.some((name) => seen.has(name))) return batches.slice(0, index);
    for (const name of names) seen.add(name);
  }
  return batches;
}

function previousBytes(steps: readonly BulkStep[]): number {
  const changes = steps.flatMap((step) => step.changes);
  return changes.reduce((sum, { old }) => sum + (old?.value?.length ?? 0), 0);
}
