/** Generates size curves whose future is known. */
import { type Random, seededRandom } from '#base/prng.ts';
import type { SizeReading } from '../size-history.ts';
import { EMPTY, type Sizes, simulate } from './database-model.ts';
import { type Dice, type Scenario, SHAPES, type Shape } from './shapes.ts';
import { HEARTBEAT, isDownloadingAt, MIB } from './workload.ts';

/** A forecast of one hour is right if the quota is reached within two. */
const FUTURE_SECONDS = 7_200;
const CHECKED_SECONDS = 600;

export interface Curve {
  name: string;
  quotaBytes: number;
  readings: SizeReading[];
  /** From this time, the samples show enough to predict the future. */
  knownFromMs: number;
  /** In this period, a download runs that nothing has reported, so it looks like a new load. */
  unreportedMs?: [from: number, until: number];
  /** Infinite if the quota is never reached. */
  fullAtMs: number;
  /** Until this time, nothing is a reason to ignore the last minute's rate. */
  plainUntilMs: number;
}

/** How the app observes a cluster. */
interface Observer {
  pollSeconds: number;
  /** The source of the compact revision. Metrics also show the bytes put and the downloads of other tools. */
  source: 'metrics' | 'probe' | 'none';
  /** The interval at which that source is read. */
  sourceSeconds: number;
  isOwnDownload: boolean;
}

function diceOf(random: Random, spaceBytes: number): Dice {
  const between: Dice['between'] = (min, max) =>
    Math.round(min * (max / min) ** (random.below(1_000) / 1_000));
  const start = between(1_000, 1_500);
  const filling: Dice['filling'] = (seconds, options) => {
    const bytesPerSecond = spaceBytes / seconds;
    const valueBytes = Math.min(MIB, Math.max(1_000, bytesPerSecond / between(1, 50)));
    const putsPerSecond = bytesPerSecond / valueBytes;
    return { valueBytes, putsPerSecond, fromSecond: start, ...options };
  };
  return { between, filling, start, change: start + between(130, 1_000) };
}

function observerOf(random: Random): Observer {
  const isInBackground = random.below(4) === 0;
  const source = (['metrics', 'metrics', 'probe', 'none'] as const)[random.below(4)] ?? 'none';
  return {
    pollSeconds: isInBackground ? 5 : 2,
    source,
    sourceSeconds: isInBackground ? 15 : 5,
    isOwnDownload: random.below(2) === 0,
  };
}

function readingAt(second: number, sizes: Sizes[], scenario: Scenario, observer: Observer) {
  const { source, sourceSeconds, isOwnDownload } = observer;
  const { dbSizeBytes, inUseBytes } = sizes[second] as Sizes;
  const readAt = second - (second % sourceSeconds);
  const [earlier, read] = [sizes[readAt - 60], sizes[readAt]] as [Sizes, Sizes];
  const hasMetrics = source === 'metrics';
  return {
    dbSizeBytes,
    inUseBytes,
    compactRevision: source === 'none' ? null : read.compactRevision,
    putBytesPerMs: hasMetrics ? (read.putBytes - earlier.putBytes) / 60_000 : null,
    isDownloading:
      (isOwnDownload && isDownloadingAt(scenario, second)) ||
      (hasMetrics && isDownloadingAt(scenario, readAt)),
  };
}

function unreportedMs({ download }: Scenario, observer: Observer): [number, number] {
  if (download === undefined || observer.isOwnDownload) return [0, 0];
  const { fromSecond, untilSecond } = download;
  const { source, sourceSeconds, pollSeconds } = observer;
  // Without metrics, a download shows only by its drop, once no compaction has explained that.
  const knownAt = source === 'metrics' ? fromSecond + sourceSeconds : untilSecond + 30;
  return [1_000 * fromSecond, 1_000 * (knownAt + pollSeconds)];
}

/** Any shape may also have free pages at its start, a file that grows in large steps, slow polling and a sleep. */
export function curveOf(seed: number): Curve {
  const random = seededRandom(seed);
  const shapes = Object.entries(SHAPES);
  const [name, shape] = shapes[seed % shapes.length] as [string, Shape];
  const quotaBytes = 64 * MIB * 2 ** random.below(8);
  const liveBytes = (quotaBytes * (1 + random.below(60))) / 100;
  const dice = diceOf(random, quotaBytes - liveBytes);
  const scenario = shape(dice);
  const { knownFrom, checkedSeconds = CHECKED_SECONDS, writers, compaction, download } = scenario;
  writers.push({ ...HEARTBEAT, putsPerSecond: dice.between(1, quotaBytes / MIB / 32) });
  const database = {
    liveBytes,
    freeBytes: random.below(2) * random.below(0.75 * quotaBytes - liveBytes),
    stepBytes: random.below(4) === 0 ? quotaBytes / 128 : EMPTY.stepBytes,
  };
  const end = Math.round(knownFrom + checkedSeconds);
  const sizes = simulate(scenario, database, end + FUTURE_SECONDS);

  const observer = observerOf(random);
  const { pollSeconds } = observer;
  const fromSecond = dice.start + 60 + random.below(end - dice.start);
  const untilSecond = fromSecond + (random.below(3) === 0 ? dice.between(10, 240) : 0);
  const sleep = scenario.sleep ?? { fromSecond, untilSecond };
  const readings: SizeReading[] = [];
  let requestedAt = dice.start;
  for (let second = dice.start; second <= end; second += pollSeconds) {
    if (second >= sleep.fromSecond && second < sleep.untilSecond) continue;
    // The first response after a sleep was requested before it.
    requestedAt = second - requestedAt > 2 * pollSeconds ? requestedAt + 1 : second;
    const atMs = 1_000 * second + random.below(200);
    const times = { atMs, monotonicMs: atMs, requestedAtMs: 1_000 * requestedAt };
    readings.push({ ...times, ...readingAt(requestedAt, sizes, scenario, observer) });
    requestedAt = second;
  }
  const fullAt = sizes.findIndex(({ dbSizeBytes }) => dbSizeBytes >= quotaBytes);
  // Bursts that are about a minute apart, or more, are a job.
  const plainUntil = Math.min(
    compaction?.everySeconds ?? Infinity,
    download?.fromSecond ?? Infinity,
    writers.some(({ job, burstSeconds = 1 }) => job !== undefined || burstSeconds > 55)
      ? 0
      : Infinity,
  );
  return {
    name,
    quotaBytes,
    readings,
    // An event shows only in the sample after its commit.
    knownFromMs: 1_000 * (knownFrom + pollSeconds + 1),
    unreportedMs: unreportedMs(scenario, observer),
    fullAtMs: fullAt < 0 ? Infinity : 1_000 * fullAt,
    plainUntilMs: 1_000 * plainUntil,
  };
}
