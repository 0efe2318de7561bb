// @module-tag integration
import { describe, expect, it } from 'vitest';
import type { LeaseState } from '#contract/leases/lease-state.ts';
import {
  historyOf,
  isRenewalLate,
  lateAtMs,
  leaseState,
  type Observations,
  observe,
} from './lease-state.ts';

/** All times are in seconds. The lease is granted at 0. */
interface Scene {
  ttl: number;
  renewEvery?: number;
  renewUntil?: number;
  /** Further renewals. */
  renewAt?: number[];
  elections?: number[];
  /** The period in which expiry is paused. */
  pause?: [number, number];
  /** The period without readings. */
  away?: [number, number];
  from?: number;
  until: number;
  pollEvery?: number;
  roundTrip?: number;
  round?: (seconds: number) => number;
  /** The speed of the app's clock, relative to the server's. */
  speed?: number;
}

function expiryAt(scene: Scene, at: number): number {
  const { ttl, renewEvery, renewUntil = at, renewAt = [], elections = [], pause } = scene;
  const starts = [
    renewEvery === undefined ? 0 : Math.floor(Math.min(at, renewUntil) / renewEvery) * renewEvery,
    ...renewAt.filter((time) => time <= at),
    // A new leader adds its election timeout.
    ...elections.filter((time) => time <= at).map((time) => time + 1),
    pause !== undefined && at >= pause[0] ? Math.min(at, pause[1]) : 0,
  ];
  return Math.max(...starts) + ttl;
}

/** Polls a simulated lease until it expires, and returns the state after each reading. */
function watch(scene: Scene) {
  const { ttl, from = 0.3, until, pollEvery = 1, roundTrip = 0.002, speed = 1 } = scene;
  const { elections = [], pause, away, round = Math.trunc } = scene;
  const states: { at: number; state: LeaseState }[] = [];
  let seen: Observations | undefined;
  for (let i = 0, sent = from; sent < until; i++, sent += pollEvery * 1.013 + roundTrip) {
    if (away !== undefined && sent > away[0] && sent < away[1]) continue;
    // The server handles the request at a varying point of the round trip.
    const at = sent + roundTrip * ((i * 0.37) % 1);
    if (expiryAt(scene, at) < at) break;
    const pausedAt = pause !== undefined && at >= pause[0] ? Math.min(at, pause[1]) : null;
    const receivedAtMs = (sent + roundTrip) * 1_000 * speed;
    seen = observe(seen, {
      sentAtMs: sent * 1_000 * speed,
      receivedAtMs,
      ttl: round(expiryAt(scene, at) - at),
      grantedTtl: ttl,
      epoch: `${elections.filter((time) => time <= at).length} ${pausedAt}`,
    });
    states.push({ at, state: leaseState(seen, receivedAtMs) });
  }
  if (seen === undefined) throw new Error('The scene has no readings.');
  return {
    seen,
    history: historyOf(seen, seen.last.receivedAtMs),
    /** The states in their order, without repetitions. */
    sequence: states.map(({ state }) => state).filter((state, i, all) => state !== all[i - 1]),
    after: (time: number) => [
      ...new Set(states.flatMap((one) => (one.at > time ? one.state : []))),
    ],
    firstAt: (state: LeaseState) => states.find((one) => one.state === state)?.at ?? Number.NaN,
  };
}

const DAY = 86_400;
const LINKS = [
  { link: 'a local link', roundTrip: 0.002 },
  { link: 'a 100 ms link', roundTrip: 0.1 },
  { link: 'a 300 ms link', roundTrip: 0.3 },
  { link: 'a server that rounds up', round: Math.ceil },
];

describe.each(LINKS)('on $link', (link) => {
  it.each([2, 3, 5, 10, 30, 60, 600, 2 * DAY])(
    'a live client with a TTL of %d s is renewing, whatever its rhythm and phase',
    (ttl) => {
      for (const share of [0.1, 1 / 3, 0.5, 0.8, 0.95]) {
        for (const phase of [0.05, 0.31, 0.77]) {
          const pollEvery = Math.max(1, ttl / 30);
          const scene = { ttl, renewEvery: ttl * share, from: ttl * phase, pollEvery };
          const { sequence, after } = watch({ ...scene, ...link, until: 6 * ttl + 20 });
          const name = `share ${share}, phase ${phase}`;
          expect(sequence, name).not.toContain('stopped');
          expect(after(3 * ttl + 5), name).toEqual(['renewing']);
        }
      }
    },
  );

  it.each([
    { ttl: 10, renewEvery: 3.5, within: 9 },
    { ttl: 30, renewEvery: 10, within: 20 },
    { ttl: 30, renewEvery: 15, within: 27 },
    { ttl: 3_600, renewEvery: 5, within: 20 },
    { ttl: 600, renewEvery: 540, within: 580 },
  ])('a client that renewed every $renewEvery of $ttl s has stopped after $within s', (client) => {
    const renewUntil = 6 * client.renewEvery;
    const { sequence, firstAt } = watch({
      ...client,
      ...link,
      renewUntil,
      until: renewUntil + 600,
    });
    const roundingUp = link.round === undefined ? 0 : 1;
    expect(sequence.slice(-2)).toEqual(['renewing', 'stopped']);
    expect(firstAt('stopped') - renewUntil).toBeGreaterThan(client.renewEvery);
    expect(firstAt('stopped') - renewUntil).toBeLessThan(client.within + roundingUp);
  });

  it.each([10, 30, DAY])('rounding is no renewal of a lease with a TTL of %d s', (ttl) => {
    expect(watch({ ttl, ...link, until: 300 }).sequence).toEqual(['unobserved', 'neverRenewed']);
  });
});

const GO = { ttl: 30, renewEvery: 10 };

it('measures the interval and the time of the last renewal', () => {
  const { history } = watch({ ...GO, renewUntil: 60, until: 83 });
  expect(Math.abs((history.intervalMs ?? 0) - 10_000)).toBeLessThan(1_000);
  expect(Math.abs((history.renewedAgoMs ?? 0) - 22_500)).toBeLessThan(1_500);
  expect(history.spans.map(({ isJoined }) => isJoined)).toEqual([false, ...Array(6).fill(true)]);
});

it('a client that resumes is renewing again, and its next stop is noticed', () => {
  const renewAt = [85, 95, 105];
  const { sequence } = watch({ ...GO, renewUntil: 60, renewAt, until: 200 });
  expect(sequence).toEqual(['unobserved', 'renewing', 'stopped', 'renewing', 'stopped']);
});

it('a single renewal establishes no rhythm', () => {
  const { sequence, firstAt, history } = watch({ ttl: 100, renewAt: [5], until: 200 });
  expect(sequence).toEqual(['unobserved', 'renewing', 'unobserved', 'stopped']);
  expect(firstAt('stopped')).toBeGreaterThan(95);
  expect(history.intervalMs).toBeNull();
});

it('the difference between the speeds of two clocks is no renewal', () => {
  const scene = { ttl: 3 * DAY, pollEvery: 60, until: DAY, speed: 1.000_2 };
  expect(watch(scene).sequence).toEqual(['unobserved', 'neverRenewed']);
});

describe('a restart of the TTL', () => {
  it.each<[string, Partial<Scene>]>([
    ['an election', { elections: [20, 40] }],
    ['a pause of expiry', { pause: [5, 50] }],
    ['an election while the view was closed', { elections: [20], away: [5, 40] }],
  ])('by %s is no renewal', (_, cause) => {
    expect(watch({ ttl: 30, until: 100, ...cause }).sequence).toEqual([
      'unobserved',
      'neverRenewed',
    ]);
  });

  it.each([41, 45, 49.5])('by an election at %d s does not stop a live client', (at) => {
    const { sequence } = watch({ ...GO, elections: [at], until: 120 });
    expect([sequence.includes('stopped'), sequence.at(-1)]).toEqual([false, 'renewing']);
  });

  it('does not revive a client that has stopped', () => {
    const { sequence } = watch({ ...GO, renewUntil: 40, elections: [65], until: 120 });
    expect(sequence).toEqual(['unobserved', 'renewing', 'stopped']);
  });

  it('by a pause hides the renewals, so a client is judged only afterwards', () => {
    const { sequence, firstAt } = watch({ ...GO, renewUntil: 50, pause: [45, 200], until: 300 });
    expect(sequence).toEqual(['unobserved', 'renewing', 'unobserved', 'stopped']);
    expect(firstAt('stopped')).toBeGreaterThan(210);
  });
});

describe('with rare readings', () => {
  it.each([7, 17, 23, 100, 1_000])('every %d s, a live client never counts as stopped', (every) => {
    for (const renewEvery of [10, 15, 27]) {
      const scene = { ttl: 30, renewEvery, pollEvery: every, until: 60 * every };
      expect(watch(scene).sequence).not.toContain('stopped');
    }
  });

  it('no interval is claimed, because renewals may have been missed', () => {
    expect(watch({ ...GO, pollEvery: 23, until: 600 }).history.intervalMs).toBeNull();
  });

  it('an old reading proves nothing', () => {
    const { seen } = watch({ ...GO, until: 45 });
    expect(leaseState(seen, 46_000)).toBe('renewing');
    expect(leaseState(seen, 70_000)).toBe('unobserved');
    expect(lateAtMs(seen)).toBeLessThan(60_000);
  });

  it('a stop while the view was closed is noticed on return, and the history has a gap', () => {
    const { after, history } = watch({ ...GO, renewUntil: 60, away: [45, 80], until: 89 });
    expect(after(80)).toEqual(['stopped']);
    expect(history.spans.at(-1)?.isJoined).toBe(false);
  });
});

const READING = { sentAtMs: 0, receivedAtMs: 10, ttl: 20, grantedTtl: 30, epoch: '' };

it.each([
  [45, 90, false],
  [42, 90, true],
  [301, 3_600, false],
  [295, 3_600, true],
])('a first reading of %d of %d s shows a late renewal: %s', (ttl, grantedTtl, isLate) => {
  expect(isRenewalLate(observe(undefined, { ...READING, ttl, grantedTtl }))).toBe(isLate);
});

it('the endless TTL that a demoted leader reports does not postpone the next reading', () => {
  expect(lateAtMs(observe(undefined, { ...READING, ttl: 9_223_372_036 }))).toBeLessThan(30_000);
});

it('only the server can report a lease as overdue', () => {
  expect(leaseState(observe(undefined, { ...READING, ttl: -3 }), 10)).toBe('overdue');
  expect(leaseState(observe(undefined, READING), 60_000)).toBe('unobserved');
  expect(leaseState(undefined, 0)).toBe('unobserved');
});

it.each([
  ['a request that overlaps the previous one', { sentAtMs: 5, ttl: 29 }],
  ['the endless TTL that a demoted leader reports', { ttl: 9_223_372_036 }],
  ['a TTL that resumes from a checkpoint', { ttl: 24 }],
  ['a new lease with the same ID', { ttl: 59, grantedTtl: 60 }],
])('%s is no renewal', (_, change) => {
  const next = { ...READING, sentAtMs: 1_000, receivedAtMs: 1_010, ...change };
  expect(observe(observe(undefined, READING), next).renewedAtMs).toBeNull();
});
