/** Finds the drops of the size in use, and explains them by the compact revision. */
import {
  levelBytes,
  MAX_STEP_MS,
  REPORT_LAG_MS,
  type SizeSample,
  usedBytes,
} from './size-history.ts';

/** Pages that a commit has replaced count as used for a moment, so a drop must undercut the sizes of this period. */
const JITTER_MS = 12_000;
/** A drop by less than this fraction of the remaining space is jitter too. */
const JITTER_SHARE = 0.002;
/** A compaction deletes in batches. It has ended once the size has not dropped for this time. */
const BATCH_PAUSE_MS = 6_000;
/** Without a compact revision, a drop by less than this fraction of the growth before it is not taken for a compaction. */
const MIN_FREED_SHARE = 0.05;

export interface Drop {
  /** The times of the last sample before the drop, and of its lowest one. */
  fromMs: number;
  atMs: number;
  peakBytes: number;
  troughBytes: number;
  /** The file shrank at the same time. */
  isDefragmentation: boolean;
  isManual: boolean;
}

export interface Compaction extends Omit<Drop, 'isDefragmentation'> {
  /** It has ended, and no gap hides its time or its trough. */
  isExact: boolean;
}

export interface Drops {
  all: Drop[];
  compactions: Compaction[];
  /** The compact revision is unknown, so the compactions are only drops that look like them. */
  isInferred: boolean;
  /** The drops during which nothing was compacted. A reader, such as a download, had kept those pages in use. */
  releases: Drop[];
}

/** The two samples between which the compact revision moved. */
type Move = [before: SizeSample, after: SizeSample];

export function dropsOf(samples: readonly SizeSample[], quotaBytes: number): Drops {
  const all = findDrops(samples, quotaBytes);
  const known = samples.filter(({ compactRevision }) => typeof compactRevision === 'number');
  const [first, newest] = [known[0], samples.at(-1)];
  if (first === undefined || newest === undefined || known.at(-1) !== newest) {
    const compactions = likelyCompactions(all).map((drop) => withExactness(drop, samples));
    return { all, compactions, isInferred: true, releases: [] };
  }
  const moves = known.flatMap((after, index): Move[] => {
    const before = known[index - 1] ?? after;
    return after.compactRevision === before.compactRevision ? [] : [[before, after]];
  });
  const explained = moves.map((move, index) => dropsOfMove(all, move, moves[index + 1]));
  const compactions = moves.map((move, index) =>
    compactionOf(move, explained[index] ?? [], samples),
  );
  const compacted = new Set(explained.flat());
  const releases = all.filter((drop) => {
    const isReported = drop.fromMs >= first.atMs && newest.atMs - drop.atMs >= REPORT_LAG_MS;
    return isReported && !drop.isDefragmentation && !compacted.has(drop);
  });
  return { all, compactions, isInferred: false, releases };
}

export function freedBytes({ peakBytes, troughBytes }: Drop | Compaction): number {
  return peakBytes - troughBytes;
}

function findDrops(samples: readonly SizeSample[], quotaBytes: number): Drop[] {
  const drops: Drop[] = [];
  for (const [index, sample] of samples.entries()) {
    const before = samples[index - 1] ?? sample;
    const jitterBytes = JITTER_SHARE * Math.max(0, quotaBytes - usedBytes(sample));
    if (levelBytes(sample) + jitterBytes >= lowestBefore(samples, index)) continue;
    const end = { atMs: sample.atMs, troughBytes: levelBytes(sample) };
    const last = drops.at(-1);
    if (last !== undefined && before.atMs - last.atMs < BATCH_PAUSE_MS) Object.assign(last, end);
    else {
      drops.push({
        fromMs: before.atMs,
        peakBytes: levelBytes(before),
        isDefragmentation: hasShrunk(before, sample),
        isManual: sample.isAfterManualCompaction === true,
        ...end,
      });
    }
  }
  return drops;
}

export function hasShrunk(before: SizeSample, after: SizeSample): boolean {
  return after.shiftBytes === before.shiftBytes && after.dbSizeBytes < before.dbSizeBytes;
}

/** Returns the lowest size of the `JITTER_MS` before a sample, without looking beyond a gap. */
function lowestBefore(samples: readonly SizeSample[], index: number): number {
  const sinceMs = (samples[index] as SizeSample).atMs - JITTER_MS;
  let later = samples[Math.max(0, index - 1)] as SizeSample;
  let lowest = levelBytes(later);
  for (let i = index - 2; i >= 0 && later.atMs > sinceMs; i--) {
    const sample = samples[i] as SizeSample;
    if (later.atMs - sample.atMs > MAX_STEP_MS) break;
    lowest = Math.min(lowest, levelBytes(sample));
    later = sample;
  }
  return lowest;
}

/** Returns the drops around a move. A download or a lack of writes delays the drop, so the next one counts otherwise. */
function dropsOfMove(drops: readonly Drop[], move: Move, next?: Move): Drop[] {
  const untilMs = next === undefined ? Infinity : earliestDropMs(next);
  const later = drops.filter(({ atMs }) => atMs >= earliestDropMs(move) && atMs < untilMs);
  return later.filter(({ fromMs }, index) => index === 0 || fromMs <= move[1].atMs + REPORT_LAG_MS);
}

/** A move may be reported after its drop. Across a gap, it stands for the compactions in that gap. */
function earliestDropMs([before, after]: Move): number {
  return after.atMs - before.atMs > MAX_STEP_MS ? after.atMs : before.atMs - REPORT_LAG_MS;
}

function compactionOf(
  [before, after]: Move,
  drops: Drop[],
  samples: readonly SizeSample[],
): Compaction {
  const [largest] = drops.toSorted((a, b) => freedBytes(b) - freedBytes(a));
  const [lowest] = drops.toSorted((a, b) => a.troughBytes - b.troughBytes);
  const isManual = after.isAfterManualCompaction === true;
  if (largest !== undefined && lowest !== undefined) {
    const isDelayed = largest.fromMs > after.atMs + REPORT_LAG_MS;
    const fromMs = isDelayed ? before.atMs : largest.fromMs;
    return withExactness({ ...lowest, fromMs, peakBytes: largest.peakBytes, isManual }, samples);
  }
  const bytes = levelBytes(after);
  const flat = { fromMs: before.atMs, atMs: after.atMs, peakBytes: bytes, troughBytes: bytes };
  // The move may have been reported late, and its drop may still come.
  return withExactness({ ...flat, isManual }, samples, REPORT_LAG_MS);
}

function withExactness(
  drop: Omit<Compaction, 'isExact'>,
  samples: readonly SizeSample[],
  marginMs = BATCH_PAUSE_MS,
): Compaction {
  const first = samples.findLastIndex(({ atMs }) => atMs <= drop.fromMs - marginMs);
  const last = samples.findIndex(({ atMs }) => atMs >= drop.atMs + marginMs);
  const around = samples.slice(Math.max(0, first), last + 1);
  const hasGap = around.some(({ atMs }, i) => atMs - (around[i - 1]?.atMs ?? atMs) > MAX_STEP_MS);
  return { ...drop, isExact: first >= 0 && last >= 0 && !hasGap };
}

function likelyCompactions(drops: readonly Drop[]): Drop[] {
  const large = drops.filter((drop, index) => {
    const grownBytes = drop.peakBytes - (drops[index - 1] ?? drop).troughBytes;
    return freedBytes(drop) >= MIN_FREED_SHARE * grownBytes;
  });
  const plain = large.filter(({ isDefragmentation }) => !isDefragmentation);
  // A job that compacts and immediately defragments leaves no other drops.
  return plain.length > 0 ? plain : large;
}
