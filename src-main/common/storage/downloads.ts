/** Removes the samples that a snapshot download has inflated: until it ends, etcd cannot reuse any freed page. */
import { REPORT_LAG_MS, type SizeSample } from './size-history.ts';

/** The pages are released by the commits after a download. */
const RELEASE_MS = 10_000;
/** A download that takes longer may be stuck, so the space that it holds counts as used. */
const MAX_DOWNLOAD_MS = 30 * 60_000;

interface Undisturbed {
  samples: SizeSample[];
  /** The end of the last period that was removed. */
  disturbedUntilMs: number;
}

export function withoutDownloads(samples: readonly SizeSample[]): Undisturbed {
  const kept: SizeSample[] = [];
  let startMs: number | null = null;
  let disturbedUntilMs = -Infinity;
  for (const sample of samples) {
    const { atMs, isDownloading = false } = sample;
    startMs = isDownloading ? (startMs ?? atMs) : null;
    if (startMs !== null && atMs - startMs <= MAX_DOWNLOAD_MS) {
      while ((kept.at(-1)?.atMs ?? -Infinity) > startMs - REPORT_LAG_MS) kept.pop();
      disturbedUntilMs = atMs + RELEASE_MS;
    }
    if (atMs > disturbedUntilMs) kept.push(sample);
  }
  return { samples: kept, disturbedUntilMs };
}
