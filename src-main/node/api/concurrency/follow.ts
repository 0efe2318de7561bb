import type { WatchBatch, Watcher, WatchHub, WatchSpec } from '../../mvcc/types.ts';

/** `more` continues, `full` pauses until `resume`, and `enough` stops. */
export type Verdict = 'more' | 'full' | 'enough';

export interface Follower {
  /**
   * Resolves when `take` returns `enough`, the call ends, or the watcher is compacted. In each case the caller must
   * read the state again.
   */
  readonly ended: Promise<void>;
  resume(): void;
}

type KeysFrom = Pick<WatchSpec, 'key' | 'end' | 'startRevision'>;

/** Watches keys and passes each batch of events to `take`. */
export function follow(
  hub: WatchHub,
  keys: KeysFrom,
  signal: AbortSignal,
  take: (batch: WatchBatch) => Verdict,
): Follower {
  let watcher: Watcher | undefined;
  let over = false;
  const ended = new Promise<void>((resolve) => {
    const end = (): void => {
      over = true;
      signal.removeEventListener('abort', end);
      watcher?.cancel();
      resolve();
    };
    if (signal.aborted) {
      end();
      return;
    }
    signal.addEventListener('abort', end);
    const spec = { ...keys, noPut: false, noDelete: false, prevKv: false };
    watcher = hub.watch(spec, {
      deliver: (batch) => {
        if (over) return true;
        const verdict = take(batch);
        if (verdict === 'enough') end();
        return verdict !== 'full';
      },
      compacted: end,
    });
    // The hub may have delivered events before `watch` returned.
    if (over) watcher.cancel();
  });
  return { ended, resume: () => watcher?.resume() };
}
