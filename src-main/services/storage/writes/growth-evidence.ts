/** Reduces the last write sample and the forecast to what the repair plan states. */
import { displayBytes } from '#common/escapes.ts';
import { formatSize } from '#common/sizes.ts';
import { downloadRisk } from '#common/snapshots/download-risk.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { Forecast } from '#contract/storage/view.ts';
import type { WriteSample } from '#contract/storage/writes.ts';
import type { GrowthEvidence } from '../../diagnosis/rules/observations.ts';

/** A slower writer needs more than half a year for the default quota. */
const MIN_BYTES_PER_SECOND = 100;
const MAX_NAME_BYTES = 200;

export function growthEvidence(
  { cluster, nodes, atMs }: ClusterOverview,
  forecast: Forecast,
  sample: WriteSample | null,
): GrowthEvidence {
  const isLocal = can(cluster, 'processes');
  const risk = downloadRisk({ members: nodes, forecast, sample, nowMs: atMs, isLocal });
  return {
    writer: sample && writerOf(sample),
    download: risk && {
      size: formatSize(risk.sizeBytes),
      rate: formatSize(risk.neededBytesPerSecond),
      minutes: Math.max(1, Math.floor(risk.leftMs / 60_000)),
    },
  };
}

function writerOf({ earlier, targets, gaps, beforeAlarm }: WriteSample): GrowthEvidence['writer'] {
  // During the alarm, a watch sees only deletions.
  const top = earlier ?? (beforeAlarm === undefined ? targets[0] : beforeAlarm?.[0]);
  // The keys that a restricted user cannot see may receive more.
  if (top === undefined || top.kind === 'rest' || gaps.includes('restricted')) return null;
  const isPrefix = top.kind === 'prefix' || top.key.length > MAX_NAME_BYTES;
  const writtenKeys = displayBytes(top.key.subarray(0, MAX_NAME_BYTES)) + (isPrefix ? '*' : '');
  const isRewriting = top.createdShare <= 0.5;
  if ('share' in top) return { writtenKeys, isRewriting, rate: null };
  if (top.bytesPerSecond < MIN_BYTES_PER_SECOND) return null;
  return { writtenKeys, isRewriting, rate: formatSize(top.bytesPerSecond) };
}
