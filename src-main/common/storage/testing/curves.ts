/** Generates size curves whose future is known. */
import { type Random, seededRandom } from '#base/prng.ts';
import { EMPTY, type Sizes, simulate } from './database-model.ts';
import { HEARTBEAT, MIB, type Workload, type Writer } from './workload.ts';

/** A forecast of one hour is right if the quota is reached within two. */
const FUTURE_SECONDS = 7_200;
const CHECKED_SECONDS = 600;

export interface Curve {
  name: string;
  quotaBytes: number;
  samples: (Sizes & { atMs: number })[];
  /** From this time, the samples show enough to predict the future. */
  knownFromMs: number;
  /** Infinite if the quota is never reached. */
  fullAtMs: number;
  /** Until this time, the samples show no compaction. */
  firstCompactionMs: number;
}

interface Dice {
  /** Returns a whole number, with each order of magnitude equally likely. */
  between(min: number, max: number): number;
  /** Returns a writer that would use up the initial space in that time. */
  filling(seconds: number, options?: Partial<Writer>): Writer;
  /** The second at which the workload changes. */
  change: number;
  /** The second from which the database is sampled. Compaction has reached its steady state by then. */
  start: number;
}

type Shape = (dice: Dice) => Workload & { knownFrom: number };

function periodic({ between }: Dice): NonNullable<Workload['compaction']> {
  const everySeconds = between(40, 450);
  return { everySeconds, keptSeconds: everySeconds * (between(1, 2) - 1) };
}

const SHAPES: Record<string, Shape> = {
  heartbeats: ({ start }) => ({ writers: [], knownFrom: start }),
  steady: ({ between, filling, start }) => ({
    writers: [filling(between(200, 6_000))],
    knownFrom: start + 60,
  }),
  rise: ({ between, filling, change }) => ({
    writers: [filling(between(3_000, 1e6)), filling(between(150, 3_000), { fromSecond: change })],
    knownFrom: change + 60,
  }),
  fall: ({ between, filling, change, start }) => ({
    writers: [
      filling(between(2_000, 8_000)),
      filling(between(2, 6) * (change - start), { untilSecond: change }),
    ],
    knownFrom: change + 60,
  }),
  stop: ({ between, filling, change }) => {
    const seconds = between(10, 120);
    const burst = { fromSecond: change - seconds, untilSecond: change };
    return {
      writers: [filling((seconds * between(12, 50)) / 10, burst)],
      knownFrom: change + 120,
    };
  },
  bursts: ({ between, filling, start }) => {
    const burstSeconds = between(5, 110);
    return {
      writers: [filling(between(900, 5_000), { burstSeconds })],
      knownFrom: start + 60 + 2 * burstSeconds,
    };
  },
  'bursts that stop': ({ between, filling, change }) => ({
    writers: [
      filling(between(1_500, 4_000), { burstSeconds: between(5, 110), untilSecond: change }),
    ],
    knownFrom: change + 120,
  }),
  defragmentation: ({ between, filling, change }) => ({
    writers: [filling(between(1_200, 4_000))],
    compaction: { everySeconds: change, keptSeconds: 0, untilSecond: change },
    defragmentAtSecond: change + between(1, 50),
    knownFrom: change + 60,
  }),
  'reuse of free pages': ({ between, filling, change, start }) => ({
    writers: [
      filling(between(130, 500), { fromSecond: start - 50, untilSecond: start + 50 }),
      filling(between(200, 3_000), { fromSecond: change }),
    ],
    compaction: { everySeconds: change, keptSeconds: 0, untilSecond: change },
    knownFrom: change + 60,
  }),
  sawtooth: (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const options = { fromSecond: 0, burstSeconds: between(1, 20) };
    return {
      writers: [filling(between(3, 30) * compaction.everySeconds, options)],
      compaction,
      knownFrom: start + compaction.everySeconds,
    };
  },
  'sawtooth whose load falls': (dice) => {
    const { between, filling, change } = dice;
    const compaction = periodic(dice);
    const churn = filling(between(6, 30) * compaction.everySeconds, { fromSecond: 0 });
    const untilSecond = change + compaction.everySeconds;
    return { writers: [churn, { ...churn, untilSecond }], compaction, knownFrom: untilSecond };
  },
  'sawtooth with a leak': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const churn = filling(between(6, 30) * compaction.everySeconds, { fromSecond: 0 });
    return {
      writers: [churn, filling(between(1_500, 4_000), { createsKeys: true })],
      compaction,
      knownFrom: start + 2 * compaction.everySeconds + 60,
    };
  },
  'sawtooth with a runaway': (dice) => {
    const { between, filling, change } = dice;
    const compaction = periodic(dice);
    const churn = filling(between(8, 40) * compaction.everySeconds, { fromSecond: 0 });
    return {
      writers: [churn, filling(between(150, 900), { fromSecond: change, createsKeys: true })],
      compaction,
      knownFrom: change + 60,
    };
  },
  'sawtooth that ends': (dice) => {
    const { between, filling, change } = dice;
    const compaction = { ...periodic(dice), untilSecond: change };
    return {
      writers: [filling(between(8, 30) * compaction.everySeconds, { fromSecond: 0 })],
      compaction,
      knownFrom: change + compaction.everySeconds + 60,
    };
  },
};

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

/** Any shape may also have free pages at its start, a file that grows in large steps, slow polling and a gap. */
export function curveOf(seed: number): Curve {
  const random = seededRandom(seed);
  const shapes = Object.entries(SHAPES);
  const [name, shape] = shapes[seed % shapes.length] as [string, Shape];
  const quotaBytes = 64 * MIB * 2 ** random.below(8);
  const liveBytes = (quotaBytes * (1 + random.below(60))) / 100;
  const dice = diceOf(random, quotaBytes - liveBytes);
  const { knownFrom, ...workload } = shape(dice);
  workload.writers.push({ ...HEARTBEAT, putsPerSecond: dice.between(1, quotaBytes / MIB / 32) });
  const database = {
    liveBytes,
    freeBytes: random.below(2) * random.below(0.75 * quotaBytes - liveBytes),
    stepBytes: random.below(4) === 0 ? quotaBytes / 128 : EMPTY.stepBytes,
  };
  const end = knownFrom + CHECKED_SECONDS;
  const sizes = simulate(workload, database, end + FUTURE_SECONDS);

  const pollSeconds = random.below(4) === 0 ? 5 : 2;
  const gapStart = dice.start + 60 + random.below(end - dice.start);
  const gapEnd = gapStart + (random.below(3) === 0 ? dice.between(10, 240) : 0);
  const samples: Curve['samples'] = [];
  for (let second = dice.start; second <= end; second += pollSeconds) {
    if (second >= gapStart && second < gapEnd) continue;
    samples.push({ atMs: 1_000 * second + random.below(200), ...(sizes[second] as Sizes) });
  }
  const fullAt = sizes.findIndex(({ dbSizeBytes }) => dbSizeBytes >= quotaBytes);
  return {
    name,
    quotaBytes,
    samples,
    // An event shows only in the sample after its commit.
    knownFromMs: 1_000 * (knownFrom + pollSeconds + 1),
    fullAtMs: fullAt < 0 ? Infinity : 1_000 * fullAt,
    firstCompactionMs: 1_000 * (workload.compaction?.everySeconds ?? Infinity),
  };
}
