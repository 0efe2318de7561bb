/** Decides whether a snapshot download may outlast the free space. etcd cannot reuse the pages that it frees meanwhile. */
import type { Forecast } from '#contract/storage/view.ts';
import { isStale, type WriteSample } from '#contract/storage/writes.ts';

const MIB = 1024 * 1024;
/**
 * The speed of a download is unknown before it starts, so these are pessimistic: half of a slow link and of a slow
 * disk, because the database also grows faster during a download.
 */
const ASSUMED_BYTES_PER_SECOND = { remote: MIB, local: 25 * MIB };

export interface DownloadRisk {
  sizeBytes: number;
  /** The time until the quota is reached, if compaction frees nothing. */
  leftMs: number;
  /** A slower download ends after that. */
  neededBytesPerSecond: number;
}

interface Evidence {
  members: readonly {
    dbSizeBytes: number | null;
    dbSizeInUseBytes: number | null;
    quotaBytes: number | null;
  }[];
  forecast: Forecast;
  sample: WriteSample | null;
  nowMs: number;
  isLocal: boolean;
}

/** Returns null unless both a quota and a growth are known that make the download risky. */
export function downloadRisk(evidence: Evidence): DownloadRisk | null {
  const { members, forecast, sample, nowMs, isLocal } = evidence;
  const sampled = sample === null || isStale(sample, nowMs) ? 0 : sample.bytesPerSecond;
  const rate = Math.max(sampled, 'bytesPerHour' in forecast ? forecast.bytesPerHour / 3_600 : 0);
  const left = members.flatMap(({ dbSizeBytes, dbSizeInUseBytes, quotaBytes }) =>
    quotaBytes && dbSizeBytes ? quotaBytes - (dbSizeInUseBytes || dbSizeBytes) : [],
  );
  const leftSeconds = Math.min(...left) / rate;
  // A full database rejects writes, so a download can do no more harm.
  if (!(leftSeconds > 0)) return null;
  const sizeBytes = Math.max(0, ...members.map(({ dbSizeBytes }) => dbSizeBytes ?? 0));
  const neededBytesPerSecond = sizeBytes / leftSeconds;
  if (neededBytesPerSecond < ASSUMED_BYTES_PER_SECOND[isLocal ? 'local' : 'remote']) return null;
  return { sizeBytes, leftMs: 1_000 * leftSeconds, neededBytesPerSecond };
}
