/** Derives the rounds of concurrent commands from a seed. */
import { seededRandom } from '#base/prng.ts';
import { JOBS, type JobName } from './jobs.ts';
import { PLACES, type Place } from './places.ts';
import { ROUTES, type RouteName } from './stage.ts';

const SIGNALS = ['SIGSTOP', 'SIGINT', 'SIGKILL'] as const;
/** These run long enough to be struck in the middle of their work. */
const LONG_JOBS: readonly JobName[] = ['export', 'export', 'delete', 'import', 'watch'];
const BULK_JOBS: readonly JobName[] = ['delete', 'import'];
const MAX_DELAY_MS = 800;
/** Each signal has two rounds without the app and one with it. In the last round, the app is suspended. */
export const ROUNDS_PER_CYCLE = 10;

export interface Part {
  job: JobName;
  route: RouteName;
  place: Place;
}

export interface Round {
  id: number;
  hasApp: boolean;
  /** Each starts once the previous one is at work. */
  before: Part[];
  /** If set, the fault strikes this long after the last start, so that it also hits a command that is starting. */
  delayMs: number | undefined;
  /** An index of `before`. */
  victim: number | 'app';
  signal: (typeof SIGNALS)[number];
  /** These start together after the fault. */
  after: Part[];
}

/** In these rounds of a cycle, a bulk change is struck and the next commands have other pids. */
const ACROSS_NAMESPACES: Readonly<Record<number, { victim: Place; next: Place }>> = {
  3: { victim: 'host', next: 'pod' },
  5: { victim: 'container', next: 'container' },
};

/** Without `hasContainers`, the same commands all run on the host. */
export function planRounds(seed: number, count: number, hasContainers: boolean): Round[] {
  const random = seededRandom(seed);
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)] as T;
  const jobs = Object.keys(JOBS) as JobName[];
  return Array.from({ length: count }, (_, id) => {
    const step = id % ROUNDS_PER_CYCLE;
    const signal = SIGNALS[step % SIGNALS.length] as Round['signal'];
    // Commands on the same route have the most in common.
    const usual = pick(['cluster', ...ROUTES] as const);
    const part = (from: readonly JobName[], place = pick(['host', ...PLACES] as const)): Part => ({
      job: pick(from),
      route: random.below(4) === 0 ? pick(ROUTES) : usual,
      place: hasContainers ? place : 'host',
    });
    const across = ACROSS_NAMESPACES[step];
    if (across !== undefined) {
      const before = [part(['export', 'watch']), part(BULK_JOBS, across.victim)];
      const after = [part(['get', 'operations'], across.next), part(jobs, across.next)];
      return { id, hasApp: false, before, delayMs: undefined, victim: 1, signal, after };
    }
    // Other jobs may be over before the fault, so each signal also strikes a command that waits for its reader.
    const isPaged = step < SIGNALS.length;
    const delayMs = !isPaged && random.below(3) === 0 ? random.below(MAX_DELAY_MS) : undefined;
    const victim = isPaged || (delayMs === undefined && random.below(3) === 0) ? 0 : 1;
    return {
      id,
      hasApp: step >= 2 * SIGNALS.length,
      before: [
        part(isPaged ? ['export'] : LONG_JOBS),
        part(delayMs === undefined ? LONG_JOBS : jobs),
      ],
      delayMs,
      victim: step === ROUNDS_PER_CYCLE - 1 ? 'app' : victim,
      signal,
      after: [part(jobs), part(jobs)],
    };
  });
}

export function describeRound({ id, hasApp, before, victim, signal, after }: Round): string {
  const list = (parts: Part[]) =>
    parts.map(({ job, route, place }) => `${job} (${route}, ${place})`).join(', ');
  const target = victim === 'app' ? 'the app' : `command ${victim + 1}`;
  return `round ${id} ${hasApp ? 'with' : 'without'} the app: ${list(before)}; ${signal} to ${target}; ${list(after)}`;
}
