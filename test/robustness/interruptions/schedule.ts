/** Derives from a seed which actions run, and which faults strike at which of their requests. */
import { type Random, seededRandom } from '#base/prng.ts';
import { ACTIONS, type ActionName, actionOf, type Driver } from './actions/actions.ts';
import { FAULTS, type FaultName, kindOf } from './faults.ts';
import { ROUTE_KINDS, type RouteKind } from './network/route.ts';
import { STALE_MS } from './oracles/limits.ts';

/** One, two and three transactions of a bulk operation, or twice as many for a move. */
const SIZES = [20, 150, 300];
/** Most faults are short, because time is the cost of a run. The long ones outlast the timeouts of the app. */
const DURATIONS_MS = [
  ...[0, 0, 0, 0, 0, 0, 0, 100, 100, 100, 100, 300, 300, 300, 300, 700, 700, 700],
  ...[1_500, 1_500, 1_500, 1_500, 3_500, 3_500, 3_500, 6_500, 6_500],
];
const LONG_OUTAGE_MS = STALE_MS + 4_000;
const LONG_OUTAGE_ODDS = 80;
/** The estimated time for an action and the recovery of the views, by which the lanes of a round are balanced. */
const EPISODE_MS = 3_000;
const MAX_FAULTS = 8;
const SHARED_ROUNDS = 2;

export type Position =
  /** 0 is the first of the action's requests or writes, and 1 is the last, as counted in a run without faults. */
  | { among: 'requests' | 'writes'; fraction: number }
  /** Any request of the app once the previous fault is over, which is usually part of its recovery. */
  | { among: 'next'; skips: number }
  /** While the previous fault is active. */
  | { among: 'overlap' };

export interface Fault {
  /** The episode's number and a letter, such as 17b. */
  id: string;
  name: FaultName;
  position: Position;
  /** It starts once the server has responded, and before the response reaches the app. */
  isAfter: boolean;
  ms: number;
  /** For most faults: only one address fails. */
  isPartial: boolean;
}

/** One action in one lane, with its faults. */
export interface Episode {
  id: number;
  lane: number;
  seed: number;
  action: ActionName;
  driver: Driver;
  size: number;
  faults: Fault[];
}

/** The lanes run concurrently, and wait for each other at the end of a round. */
export type Round = readonly Episode[];

export interface Shape {
  lanes: number;
  /** A cycle is a round of independent lanes, followed by rounds with a fault that all lanes share. */
  cycles: number;
  /** The time for which each lane has work in the first round of a cycle. It also limits the duration of a fault. */
  roundSeconds: number;
}

export interface Schedule {
  seed: number;
  hasAuth: boolean;
  /** The app reaches the members' own TLS listeners, through relays that only forward bytes. */
  hasTls: boolean;
  /** The database is large, and some faults span many revisions; see ballast.ts. */
  isLarge: boolean;
  rounds: readonly Round[];
}

export function routeOf(lane: number): RouteKind {
  return ROUTE_KINDS[lane % ROUTE_KINDS.length] as RouteKind;
}

export function findShared(round: Round): Fault | undefined {
  return round.flatMap(({ faults }) => faults).find((one) => kindOf(one).scope === 'shared');
}

export function planSchedule(seed: number, shape: Shape): Schedule {
  const hasAuth = seed % 2 === 1;
  const hasTls = seed % 5 === 4;
  const isLarge = seed % 3 !== 0;
  const planner = new Planner(seededRandom(seed), { hasAuth, hasTls }, shape);
  const rounds = Array.from({ length: shape.cycles }, (_, cycle) => [
    planner.planIndependentRound(),
    ...Array.from({ length: SHARED_ROUNDS }, (_, round) =>
      planner.planSharedRound(isLarge && cycle === 0 && round === 0),
    ),
  ]);
  return { seed, hasAuth, hasTls, isLarge, rounds: rounds.flat() };
}

/** Keeps the named episodes and faults. The ID of a fault also keeps its episode. */
export function selectParts(schedule: Schedule, ids: readonly string[]): Schedule {
  const episodeIds = ids.map((id) => Number.parseInt(id, 10));
  const rounds = schedule.rounds.map((round) =>
    round
      .filter(({ id }) => episodeIds.includes(id))
      .map((one) => ({ ...one, faults: one.faults.filter(({ id }) => ids.includes(id)) })),
  );
  return { ...schedule, rounds: rounds.filter((round) => round.length > 0) };
}

/** Returns the IDs with which `selectParts` keeps exactly these episodes. */
export function listParts(episodes: readonly Episode[]): string[] {
  return episodes.flatMap(({ id, faults }) =>
    faults.length === 0 ? [String(id)] : faults.map((fault) => fault.id),
  );
}

export function describeEpisode({ id, lane, action, driver, size, faults }: Episode): string {
  const head = `${id}: ${action} (${driver}, size ${size}) in lane ${lane} (${routeOf(lane)})`;
  return [head, ...faults.map((fault) => `  ${describeFault(fault)}`)].join('\n');
}

function describeFault({ id, name, position, isAfter, ms, isPartial }: Fault): string {
  const what = `${id}: ${isPartial ? 'partial ' : ''}${name}${ms > 0 ? ` for ${ms} ms` : ''}`;
  if (position.among === 'overlap') return `${what}, during the previous fault`;
  const when = isAfter ? 'after' : 'before';
  if (position.among === 'next') return `${what}, ${when} next request ${position.skips + 1}`;
  return `${what}, ${when} ${Math.round(100 * position.fraction)}% of the ${position.among}`;
}

type Security = Pick<Schedule, 'hasAuth' | 'hasTls'>;

class Planner {
  readonly #random: Random;
  readonly #security: Security;
  readonly #lanes: number[];
  readonly #roundMs: number;
  #nextId = 1;

  constructor(random: Random, security: Security, { lanes, roundSeconds }: Shape) {
    this.#random = random;
    this.#security = security;
    this.#lanes = Array.from({ length: lanes }, (_, lane) => lane);
    this.#roundMs = 1_000 * roundSeconds;
  }

  planIndependentRound(): Round {
    return this.#lanes.flatMap((lane) => {
      const episodes: Episode[] = [];
      for (let leftMs = this.#roundMs; leftMs > 0;) {
        const episode = this.#planEpisode(lane, leftMs);
        episodes.push(episode);
        leftMs -= EPISODE_MS + (actionOf(episode).waitMs ?? 0);
        for (const { ms } of episode.faults) leftMs -= ms;
      }
      return episodes;
    });
  }

  /** A hidden restore catches up, and precedes any election, so that neither the revision nor the term reveals it. */
  planSharedRound(isHiddenRestore: boolean): Round {
    const maxMs = this.#roundMs / 3;
    const episodes = this.#lanes.map((lane) => this.#planEpisode(lane, maxMs / 2));
    const carrier = this.#pick(episodes);
    const name = isHiddenRestore ? 'restore' : this.#pickFault(({ scope }) => scope === 'shared');
    const fault = this.#planFault(`${carrier.id}s`, name, maxMs, true);
    if (isHiddenRestore) fault.isPartial = false;
    carrier.faults = [fault, ...carrier.faults];
    return episodes;
  }

  #planEpisode(lane: number, maxMs: number): Episode {
    const names = (Object.keys(ACTIONS) as ActionName[]).flatMap((action) => {
      const { weight, waitMs = 0 } = actionOf({ action });
      return waitMs > maxMs ? [] : Array<ActionName>(weight).fill(action);
    });
    const action = this.#pick(names);
    const { drivers, hasOneSize } = actionOf({ action });
    const [driver, sizes] = [this.#pick(drivers), hasOneSize ? [1] : SIZES];
    const [id, seed, size] = [this.#nextId++, this.#random.below(2 ** 31), this.#pick(sizes)];
    const episode: Episode = { id, lane, seed, action, driver, size, faults: [] };
    const has = {
      auth: this.#security.hasAuth,
      tunnel: routeOf(lane) === 'tunnel',
      command: driver !== 'contract',
      action: true,
    };
    for (let count = 1 + this.#random.below(MAX_FAULTS), i = 0; i < count; i++) {
      const name = this.#pickFault(
        ({ scope, needs }) => scope !== 'shared' && has[needs ?? 'action'],
      );
      const fault = this.#planFault(id + String.fromCharCode(97 + i), name, maxMs, i === 0);
      episode.faults.push(fault);
      maxMs = Math.max(0, maxMs - fault.ms);
    }
    return episode;
  }

  #planFault(id: string, name: FaultName, maxMs: number, isFirst: boolean): Fault {
    const { isInstant, scope } = kindOf({ name });
    const isLong = this.#random.below(LONG_OUTAGE_ODDS) === 0 && LONG_OUTAGE_MS <= maxMs;
    const usualMs = this.#pick(DURATIONS_MS.filter((ms) => ms <= maxMs));
    const drawnMs = Math.max(isLong ? LONG_OUTAGE_MS : usualMs, name === 'http413' ? 1_500 : 0);
    const mayOverlap = !isFirst && (scope === 'caller' || name === 'compaction');
    return {
      id,
      name,
      position: this.#planPosition(isFirst || scope === 'caller', mayOverlap),
      // A proxy checks the size before it forwards a request.
      isAfter: name !== 'http413' && this.#random.below(name === 'lostResponse' ? 5 : 2) > 0,
      ms: isInstant ? 0 : drawnMs,
      isPartial: this.#random.below(3) === 0,
    };
  }

  #planPosition(isInAction: boolean, mayOverlap: boolean): Position {
    const random = this.#random;
    if (mayOverlap && random.below(2) === 0) return { among: 'overlap' };
    if (!isInAction && random.below(3) === 0) return { among: 'next', skips: random.below(4) };
    const fraction = this.#pick([0, 0, 1, ...[0, 0, 0].map(() => random.below(100) / 100)]);
    return { among: this.#pick(['requests', 'writes'] as const), fraction };
  }

  #pickFault(isAllowed: (kind: ReturnType<typeof kindOf>) => boolean): FaultName {
    const names = (Object.keys(FAULTS) as FaultName[]).flatMap((name) => {
      const kind = kindOf({ name });
      if (kind.isHttp && this.#security.hasTls) return [];
      return isAllowed(kind) ? Array<FaultName>(kind.weight).fill(name) : [];
    });
    return this.#pick(names);
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)] as T;
  }
}
