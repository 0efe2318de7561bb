/** The kinds of workload from which `curves.ts` generates its curves. */
import type { Download, Workload, Writer } from './workload.ts';

export interface Dice {
  /** Returns a whole number, with each order of magnitude equally likely. */
  between(min: number, max: number): number;
  /** Returns a writer that would use up the initial space in that time. */
  filling(seconds: number, options?: Partial<Writer>): Writer;
  /** The second at which the workload changes. */
  change: number;
  /** The second from which the database is sampled. Compaction has reached its steady state by then. */
  start: number;
}

export interface Scenario extends Workload {
  /** From this second, the samples show enough to predict the future. */
  knownFrom: number;
  checkedSeconds?: number;
  /** The app is suspended for this time. */
  sleep?: { fromSecond: number; untilSecond: number };
}

export type Shape = (dice: Dice) => Scenario;

function periodic(
  { between }: Dice,
  everySeconds = between(40, 450),
): NonNullable<Workload['compaction']> {
  return { everySeconds, keptSeconds: everySeconds * (between(1, 2) - 1) };
}

/** Returns a job that would use up the initial space in that many runs. */
function jobOf({ between, filling, start }: Dice, everySeconds: number, runs: number): Writer {
  const job = { everySeconds, forSeconds: between(1, everySeconds / 3) };
  const fromSecond = start + between(70, everySeconds);
  return filling(runs * everySeconds, { fromSecond, job });
}

/** Returns the second by which a job has completed that many runs, and a minute has shown the pause. */
function afterRuns({ job, fromSecond = 0 }: Writer, runs: number): number {
  return fromSecond + (runs - 1) * (job?.everySeconds ?? 0) + (job?.forSeconds ?? 0) + 60;
}

function downloadAt({ between }: Dice, fromSecond: number): Download {
  return {
    fromSecond,
    untilSecond: fromSecond + between(20, 280),
    pinnedShare: between(5, 40) / 10,
  };
}

export const SHAPES: Record<string, Shape> = {
  heartbeats: ({ start }) => ({ writers: [], knownFrom: start + 60 }),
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
  'sawtooth with a long period': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice, between(600, 3_600));
    const { everySeconds } = compaction;
    return {
      writers: [filling(between(3, 8) * everySeconds, { fromSecond: 0 })],
      compaction,
      knownFrom: start + 3 * everySeconds,
      checkedSeconds: everySeconds,
    };
  },
  'sawtooth whose load varies': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const seconds = between(6, 30) * compaction.everySeconds;
    const everySeconds = between(100, 300);
    const job = { everySeconds, forSeconds: everySeconds / 2 };
    return {
      writers: [filling(seconds, { fromSecond: 0 }), filling(8 * seconds, { fromSecond: 0, job })],
      compaction,
      knownFrom: start + 2 * Math.max(everySeconds, compaction.everySeconds),
    };
  },
  'sawtooth that starts to leak': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const fromSecond = start + 2 * compaction.everySeconds + between(1, 450);
    const churn = filling(between(8, 40) * compaction.everySeconds, { fromSecond: 0 });
    return {
      writers: [churn, filling(between(900, 3_000), { fromSecond, createsKeys: true })],
      compaction,
      knownFrom: fromSecond + 2 * compaction.everySeconds + 30,
    };
  },
  'sawtooth that starts to leak during a sleep': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const fromSecond = start + 3 * compaction.everySeconds + between(1, 450);
    const sleep = { fromSecond, untilSecond: fromSecond + between(30, 200) };
    const churn = filling(between(20, 60) * compaction.everySeconds, { fromSecond: 0 });
    return {
      writers: [churn, filling(between(400, 900), { fromSecond, createsKeys: true })],
      compaction,
      sleep,
      knownFrom: sleep.untilSecond + 10,
    };
  },
  'sawtooth with a long sleep': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const fromSecond = start + 3 * compaction.everySeconds + between(1, 450);
    const sleep = { fromSecond, untilSecond: fromSecond + between(60, 3_600) };
    return {
      writers: [filling(between(4, 30) * compaction.everySeconds, { fromSecond: 0 })],
      compaction,
      sleep,
      knownFrom: sleep.untilSecond,
    };
  },
  'steady with a long sleep': ({ between, filling, change }) => {
    const sleep = { fromSecond: change, untilSecond: change + between(60, 3_600) };
    const writers = [filling(sleep.untilSecond + between(300, 9_000))];
    return { writers, sleep, knownFrom: sleep.untilSecond };
  },
  'opened late': ({ between, filling, start }) => ({
    writers: [filling(start + between(120, 3_000), { fromSecond: 0 })],
    knownFrom: start + 40,
    checkedSeconds: 60,
  }),
  'sawtooth with a runaway, opened late': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice, between(90, 300));
    const seconds = between(400, 2_000);
    const runaway = filling(seconds, { fromSecond: start - between(1, 300), createsKeys: true });
    return {
      writers: [filling(between(2, 20) * seconds, { fromSecond: 0 }), runaway],
      compaction,
      knownFrom: start + 45,
      checkedSeconds: 120,
    };
  },
  job: (dice) => {
    const everySeconds = dice.between(120, 3_600);
    const job = jobOf(dice, everySeconds, dice.between(25, 80) / 10);
    return { writers: [job], knownFrom: afterRuns(job, 2), checkedSeconds: 3 * everySeconds };
  },
  'job that stops': (dice) => {
    const everySeconds = dice.between(120, 3_600);
    const job = jobOf(dice, everySeconds, dice.between(35, 60) / 10);
    const untilSecond = afterRuns(job, 3) - 60;
    return { writers: [{ ...job, untilSecond }], knownFrom: untilSecond + 1.1 * everySeconds + 45 };
  },
  'sawtooth with a job': (dice) => {
    const { between, filling } = dice;
    const compaction = periodic(dice);
    const everySeconds = between(120, 3_600);
    const longerSeconds = Math.max(everySeconds, compaction.everySeconds);
    const job = jobOf(dice, everySeconds, (between(6, 12) * longerSeconds) / everySeconds);
    return {
      writers: [filling(between(20, 60) * compaction.everySeconds, { fromSecond: 0 }), job],
      compaction,
      knownFrom: afterRuns(job, 2) + 2 * compaction.everySeconds,
      checkedSeconds: 2 * longerSeconds,
    };
  },
  'sawtooth with a job that leaks': (dice) => {
    const { between, filling } = dice;
    const compaction = periodic(dice, between(40, 300));
    const everySeconds = between(2 * compaction.everySeconds + 60, 3_600);
    const job = { ...jobOf(dice, everySeconds, between(35, 70) / 10), createsKeys: true };
    return {
      writers: [filling(between(40, 100) * compaction.everySeconds, { fromSecond: 0 }), job],
      compaction,
      knownFrom: afterRuns(job, 3),
      checkedSeconds: 3 * everySeconds,
    };
  },
  download: (dice) => ({
    writers: [dice.filling(dice.between(3_000, 20_000))],
    download: downloadAt(dice, dice.change),
    knownFrom: dice.change,
  }),
  'sawtooth with a download': (dice) => {
    const { between, filling, start } = dice;
    const compaction = periodic(dice);
    const knownFrom = start + 3 * compaction.everySeconds + between(1, 450);
    return {
      writers: [filling(between(3_000, 9_000), { fromSecond: 0 })],
      compaction,
      download: downloadAt(dice, knownFrom),
      knownFrom,
    };
  },
};
