import { systemClock } from '#base/clock.ts';
import { fallbackOn } from '#base/errors.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { FIRST_KEY } from '../keys.ts';
import { replay } from './replay.ts';

const PROBE_TIMEOUT_MS = 2_000;
const WATCH_TIMEOUT_MS = 10_000;

/** A reader that cannot watch gets only the binary search. */
export type ProbedStore = Pick<EtcdConnection, 'range'> | EtcdConnection;

/**
 * Finds the compact revision of a store that does not report it. Reads below that revision fail with Compacted, so one
 * cheap read confirms the known revision, and a binary search finds a new one. A watch on a compacted revision races
 * the search: etcd rejects it with the compact revision in one round trip, but only after up to 100 ms.
 */
export class CompactionProbe {
  readonly #etcd: ProbedStore;
  readonly #givenKey: Buffer | undefined;
  /** Null until it is known; 0 if nothing was compacted. */
  #compactRevision: number | null = null;

  /** The probes read `key`. It does not have to exist, but the user needs permission to read it. */
  constructor(etcd: ProbedStore, key?: Buffer) {
    this.#etcd = etcd;
    this.#givenKey = key;
  }

  get #key(): Buffer {
    return this.#givenKey ?? ('probeKey' in this.#etcd ? this.#etcd.probeKey : FIRST_KEY);
  }

  get compactRevision(): number | null {
    return this.#compactRevision;
  }

  /** Records a compact revision from another source. The value never decreases. */
  learned(revision: number): void {
    // etcd's gauge is -1 before the first compaction.
    this.#compactRevision = Math.max(this.#compactRevision ?? 0, revision, 0);
  }

  /**
   * Updates the compact revision. The first probe does not wait for `currentRevision`. Throws RemoteError if the store
   * is unreachable.
   */
  async refresh(currentRevision: number | Promise<number>): Promise<void> {
    const lowest = Math.max(1, this.#compactRevision ?? 1);
    const reading = this.#canRead(lowest);
    // The probe fails if the store was replaced by one with fewer revisions, and is then not awaited.
    reading.catch(() => {});
    const current = await currentRevision;
    if (current < lowest) return;
    if (await reading) {
      this.#compactRevision ??= 0;
      return;
    }
    const abort = new AbortController();
    const searched = this.#search(lowest, current, abort.signal);
    const reported = this.#watch(lowest, abort.signal).then((revision) =>
      revision === null ? searched : Math.min(revision, current),
    );
    this.#compactRevision = await Promise.race([searched, reported]).finally(() => abort.abort());
  }

  /** Returns the lowest readable revision above `compacted`. */
  async #search(compacted: number, current: number, signal: AbortSignal): Promise<number> {
    let [gone, readable] = [compacted, current];
    while (readable - gone > 1) {
      signal.throwIfAborted();
      const middle = Math.floor((gone + readable) / 2);
      if (await this.#canRead(middle)) readable = middle;
      else gone = middle;
    }
    return readable;
  }

  /** Returns the compact revision with which the store rejects a watch, or null if it does not. */
  async #watch(compacted: number, signal: AbortSignal): Promise<number | null> {
    if (!('candidates' in this.#etcd)) return null;
    const end = await replay(this.#etcd, {
      range: { key: this.#key },
      from: compacted,
      last: compacted,
      only: 'delete',
      accepts: ['compacted', 'quiet'],
      policy: { stopsIfCut: true },
      timeoutMs: WATCH_TIMEOUT_MS,
      clock: systemClock,
      onEvent: () => {},
      signal,
    }).catch(() => null);
    return end?.kind === 'compacted' && end.revision > compacted ? end.revision : null;
  }

  async #canRead(revision: number): Promise<boolean> {
    const request = { key: this.#key, revision, countOnly: true };
    const read = this.#etcd.range(request, { timeoutMs: PROBE_TIMEOUT_MS });
    return read.then(() => true, fallbackOn('Compacted', false));
  }
}
