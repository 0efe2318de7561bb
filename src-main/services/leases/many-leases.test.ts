// @module-tag integration
import { describe, expect, it, onTestFinished } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { expectToCross } from '#base/testing/thresholds.ts';
import { MAX_ENDED_LEASES } from '#contract/leases/ended.ts';
import type { LeaseChange, LeaseRow } from '#contract/leases/leases.ts';
import { inFull } from '#test/support/full.ts';
import { expiryOf, type FleetClient, LeaseFleet } from '../testing/lease-fleet.ts';
import { FIRST_SCREEN, READS_PER_SECOND } from './lease-rounds.ts';
import { LeaseInspector } from './leases.ts';

const NEVER = Number.POSITIVE_INFINITY;

interface Group {
  count: number;
  ttl: number;
  renewEvery: number;
  /** In seconds after the view is opened. */
  stopsAt?: number;
}

/** Follows the leases of the clients, which are shuffled, as the filter Expiring does. */
function open(groups: readonly Group[], read: 'all' | 'seen' = 'all') {
  const random = seededRandom(1);
  const clients = groups
    .flatMap((group) =>
      Array.from({ length: group.count }, () => ({ group, at: random.below(2 ** 30) })),
    )
    .sort((a, b) => a.at - b.at)
    .map(
      ({ group: { ttl, renewEvery, stopsAt = NEVER } }, index): FleetClient => ({
        ttl,
        renewEveryMs: renewEvery * 1_000,
        phaseMs: random.below(renewEvery * 1_000),
        stopsAtMs: stopsAt * 1_000,
        keys: [`/services/checkout/instance-${index}`],
      }),
    );
  const fleet = new LeaseFleet(clients);
  const { clock } = fleet;
  const leases = new LeaseInspector(fleet.etcd, clock, undefined, undefined, () => clock.nowMs());
  onTestFinished(() => leases.dispose());
  /** When each client was first listed as expiring, with its key. */
  const listedAtMs = new Map<FleetClient, number>();
  const rows = new Map<FleetClient, LeaseRow>();
  const view: { last?: LeaseChange } = {};
  const push = (change: LeaseChange): void => {
    view.last = change;
    for (const row of change.rows) {
      const client = clients[Number.parseInt(row.id, 16) - 1] as FleetClient;
      rows.set(client, row);
      const isListed = (row.isLate || row.state === 'stopped') && row.firstKey !== null;
      if (isListed && !listedAtMs.has(client)) listedAtMs.set(client, clock.nowMs());
    }
  };
  const stream = leases.follow({ push, end: () => {} }, { read, withKeys: read === 'all' });
  const dying = clients.filter(({ stopsAtMs }) => stopsAtMs < NEVER);
  return { fleet, leases, stream, view, rows, dying, listedAtMs };
}

/** Returns the least time that a dying lease had left when it was listed, or 0 if one was never listed. */
function leastWarningMs({ dying, listedAtMs }: ReturnType<typeof open>): number {
  const warnings = dying.map((one) => expiryOf(one, NEVER) - (listedAtMs.get(one) ?? NEVER));
  return Math.max(0, Math.min(...warnings));
}

const TYPICAL = { ttl: 90, renewEvery: 30 };

describe.each([
  { count: 2_500, tier: {} },
  { count: 20_000, tier: inFull },
])('among $count leases', ({ count, tier }) => {
  it.each([
    ['before', -20, 25_000],
    ['after', 40, 35_000],
  ])(
    'lists and names 300 clients that stop %s the view is opened',
    tier,
    async (_, stopsAt, warningMs) => {
      expectToCross('leases: many followed leases');
      const scene = open([
        { ...TYPICAL, count: count - 300 },
        { ...TYPICAL, count: 300, stopsAt },
      ]);
      const { fleet, listedAtMs, leases } = scene;
      await fleet.runUntil((stopsAt + 95) * 1_000);
      expect(leastWarningMs(scene)).toBeGreaterThan(warningMs);
      expect(listedAtMs.size).toBe(300);
      // Up to two more requests list the IDs.
      expect(Math.max(...fleet.requests.filter(Boolean))).toBeLessThanOrEqual(READS_PER_SECOND + 2);
      const ended = await leases.ended({ clusterId: 'c' });
      expect(ended.filter(({ keys }) => keys.length === 1)).toHaveLength(300);
    },
  );
});

it.each([
  ['with a mix of TTLs', true],
  ['on a connection without bursts', false],
])('lists only the stopped clients %s', async (_, hasBursts) => {
  const kinds = [
    { count: 200, ttl: 15, renewEvery: 5 },
    { count: 700, ttl: 60, renewEvery: 30 },
    { count: 1_200, ttl: 90, renewEvery: 7 },
  ];
  const scene = open(kinds.flatMap((kind) => [kind, { ...kind, count: 20, stopsAt: 100 }]));
  scene.fleet.hasBursts = hasBursts;
  await scene.fleet.runUntil(180_000);
  expect(leastWarningMs(scene)).toBeGreaterThan(3_000);
  expect(scene.listedAtMs.size).toBe(60);
});

it.each([150, 2_000])(
  'names a screen of %i leases after two round trips, and reads each once',
  async (count) => {
    const { fleet, rows } = open([{ count, ttl: 3_600, renewEvery: 1_200 }]);
    const named = () => [...rows.values()].filter(({ firstKey }) => firstKey !== null).length;
    await fleet.runUntil(200);
    expect(named()).toBe(FIRST_SCREEN);
    for (let ms = 250; ms < 2_000 && named() < count; ms += 50) await fleet.runUntil(ms);
    expect(named()).toBe(count);
    // The other requests list the IDs, and start the next round.
    expect(fleet.requests.reduce((sum, n) => sum + n)).toBeLessThan(count + 50);
  },
);

it('reads no further leases if the stream is closed during the first screen', async () => {
  const { fleet, stream } = open([{ ...TYPICAL, count: 1_000 }]);
  await fleet.runUntil(150);
  stream.dispose();
  await fleet.runUntil(3_000);
  expect(fleet.requests).toEqual([1 + FIRST_SCREEN]);
});

it('reads a thousand leases with a short TTL again in bursts', async () => {
  expectToCross('leases: many readings');
  const kind = { ttl: 10, renewEvery: 3 };
  const scene = open([
    { ...kind, count: 1_000 },
    { ...kind, count: 20, stopsAt: 15 },
  ]);
  await scene.fleet.runUntil(30_000);
  expect(leastWarningMs(scene)).toBeGreaterThan(1_000);
  expect(scene.listedAtMs.size).toBe(20);
});

it('no longer lists a client that renews late in its TTL, once it has renewed', async () => {
  const { fleet, listedAtMs } = open([{ count: 2_100, ttl: 60, renewEvery: 48 }]);
  await fleet.runUntil(55_000);
  listedAtMs.clear();
  await fleet.runUntil(200_000);
  expect(listedAtMs.size).toBe(0);
});

it('keeps the rate and reports unchecked leases if they need more, and stops with the stream', async () => {
  const { fleet, view, stream } = open([{ count: 16_000, ttl: 6, renewEvery: 2 }]);
  await fleet.runUntil(12_000);
  expect(view.last?.unchecked).toBeGreaterThan(0);
  expect(Math.max(...fleet.requests)).toBeLessThanOrEqual(READS_PER_SECOND + 1);
  stream.dispose();
  await fleet.runUntil(30_000);
  expect(fleet.requests.slice(13)).toEqual([]);
});

it('reports no unchecked leases once it has caught up', async () => {
  const { fleet, view } = open([{ ...TYPICAL, count: 14_000 }]);
  await fleet.runUntil(6_000);
  expect(view.last?.unchecked).toBeGreaterThan(0);
  await fleet.runUntil(9_000);
  expect(view.last?.unchecked).toBeUndefined();
});

it.each([
  ['all', MAX_ENDED_LEASES],
  ['seen', 0],
] as const)('counts every ended lease if it reads %s, and lists %i', async (read, listed) => {
  const count = MAX_ENDED_LEASES + 100;
  const groups = [
    { ...TYPICAL, count: 1_500 },
    { count, ttl: 10, renewEvery: 1, stopsAt: 0 },
  ];
  const { fleet, leases, view } = open(groups, read);
  await fleet.runUntil(15_000);
  expect(await leases.ended({ clusterId: 'c' })).toHaveLength(listed);
  expect(view.last?.unlistedEnded).toBe(count - listed);
});

it('names a lease by a key that it got after its first reading, and not by that of a lock', async () => {
  const { fleet, rows, dying } = open([
    { ...TYPICAL, count: 2_100 },
    { ...TYPICAL, count: 1, stopsAt: 10 },
  ]);
  const [client] = dying as [FleetClient];
  client.keys = [];
  await fleet.runUntil(3_000);
  client.keys = [`/locks/job/${rows.get(client)?.id}`, '/workers/7'];
  await fleet.runUntil(60_000);
  const row = rows.get(client);
  expect([row?.isLate, `${row?.steadyKey}`]).toEqual([true, '/workers/7']);
});
