/** Decides when the view samples the writes again. It never watches continuously. */
import type { StorageView } from '#contract/storage/view.ts';
import type { WriteSample } from '#contract/storage/writes.ts';

const MIN_PAUSE_MS = 10_000;
const PAUSE_MS = 60_000;
/** A write takes at most this factor times its bytes and this overhead in the database. */
const GROWTH_FACTOR = 3;
const WRITE_OVERHEAD_BYTES = 200;
/** Growth that exceeds the sampled writes by this much comes from a burst or a new writer. */
const UNEXPLAINED_BYTES = 512 * 1024;

export interface LastAttempt {
  /** The view at the end of the attempt. */
  view: Pick<StorageView, 'atMs' | 'revision'>;
  /** null if it failed. */
  sample: WriteSample | null;
}

export function isSampleDue(view: StorageView, last: LastAttempt | null): boolean {
  if (last === null) return true;
  const { sample } = last;
  const pauseMs = view.atMs - last.view.atMs;
  if (pauseMs >= PAUSE_MS) return view.revision !== last.view.revision || sample?.writes !== 0;
  // Such a sample cannot explain the growth, so the next one would follow immediately.
  if (pauseMs < MIN_PAUSE_MS || sample === null || sample.gaps.includes('restricted')) return false;
  const rate = sample.bytesPerSecond + WRITE_OVERHEAD_BYTES * sample.writesPerSecond;
  const explainedBytes = (GROWTH_FACTOR * rate * pauseMs) / 1_000;
  return grownBytes(view, sample.atMs) > explainedBytes + UNEXPLAINED_BYTES;
}

/** Ignores what compactions have freed. */
function grownBytes({ samples }: StorageView, sinceMs: number): number {
  return samples.reduce((sum, { atMs, inUseBytes }, i) => {
    const step = inUseBytes - (samples[i - 1]?.inUseBytes ?? inUseBytes);
    return atMs > sinceMs ? sum + Math.max(0, step) : sum;
  }, 0);
}
