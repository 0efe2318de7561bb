// @module-tag integration
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { type LeaseChange, MANY_LEASES } from '#contract/leases/leases.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { followedLeases } from '../testing/leases.ts';
import { leaseChoices } from './lease-choices.ts';
import { LeaseReader } from './lease-reader.ts';
import { LeaseInspector } from './leases.ts';

it('leaseChoices lists the newest existing leases, each with at most two keys', async () => {
  const keys = ['/a', '/b', '/c'].map((key) => Buffer.from(key));
  const etcd = {
    leaseTimeToLive: async (id: bigint, withKeys: boolean) => {
      if (id === 2n && withKeys) {
        const rule = { outcome: 'refused', elsewhere: false, endpoint: 'a:1' } as const;
        throw new RemoteError({ code: 'PermissionDenied', ...rule }, 'permission denied');
      }
      if (id === 4n) return { TTL: -1, grantedTTL: 0, keys: [] };
      return { TTL: id === 1n ? -1 : 60, grantedTTL: 60, keys: id === 3n ? keys : [] };
    },
  } as unknown as EtcdConnection;
  expect(await leaseChoices(etcd, [1n, 3n, 2n, 4n], new LeaseReader(etcd, systemClock))).toEqual({
    leases: [
      { id: '3', ttl: 60, grantedTtl: 60, keyCount: 3, keys: keys.slice(0, 2) },
      { id: '2', ttl: 60, grantedTtl: 60, keyCount: null, keys: [] },
      { id: '1', ttl: 0, grantedTtl: 60, overdueSeconds: 1, keyCount: 0, keys: [] },
    ],
    total: 4,
  });
});

it('LeaseInspector reads only the visible ones of many leases, until a subscriber requests all', async () => {
  const ids = Array.from({ length: MANY_LEASES + 1 }, (_, i) => BigInt(i + 1));
  const asked = new Set<bigint>();
  const etcd = {
    leases: async () => ({ leases: ids.map((ID) => ({ ID })) }),
    leaseTimeToLive: async (id: bigint) => {
      asked.add(id);
      return { TTL: 600, grantedTTL: 600, keys: [] };
    },
  } as unknown as EtcdConnection;
  const leases = new LeaseInspector(etcd, systemClock);
  const follow = (read: 'all' | 'seen') => {
    const changes: LeaseChange[] = [];
    const sink = { push: (change: LeaseChange) => void changes.push(change), end: () => {} };
    leases.follow(sink, { read });
    return () => [...followedLeases(changes).leases.values()].filter((row) => row !== null).length;
  };
  const seen = follow('seen');
  await leases.refreshLeases({ clusterId: 'c', ids: ['1'] });
  await expect
    .poll(() => leases.refreshLeases({ clusterId: 'c', ids: ['1', '2'] }).then(seen))
    .toBe(2);
  expect([...asked]).toEqual([1n, 2n]);
  const all = follow('all');
  await expect.poll(all).toBe(ids.length);
  leases.dispose();
});

it('LeaseInspector reports TTLs without waiting for the keys, and requests the keys once', async () => {
  let [asked, release] = [0, () => {}];
  const slow = new Promise<void>((resolve) => {
    release = resolve;
  });
  const etcd = {
    leases: async () => ({ leases: [{ ID: 1n }] }),
    leaseTimeToLive: async (_id: bigint, withKeys: boolean) => {
      if (withKeys && ++asked > 0) await slow;
      return {
        TTL: 600,
        grantedTTL: 600,
        keys: withKeys ? [Buffer.from('/b'), Buffer.from('/a')] : [],
      };
    },
    range: async () => ({ kvs: [] }),
  } as unknown as EtcdConnection;
  const leases = new LeaseInspector(etcd, new FakeClock());
  const changes: LeaseChange[] = [];
  leases.follow({ push: (change) => void changes.push(change), end: () => {} }, { read: 'all' });
  const row = () => followedLeases(changes).leases.get('1');
  await expect.poll(row).toMatchObject({ grantedTtl: 600, keyCount: null });
  const refreshing = leases.refreshLeases({ clusterId: 'c', ids: ['1'] });
  await new Promise((resolve) => setImmediate(resolve));
  release();
  await refreshing;
  // The first key does not depend on the order in which the server lists the keys.
  expect([row()?.keyCount, `${row()?.firstKey}`, asked]).toEqual([2, '/a', 1]);
  leases.dispose();
});

it('LeaseInspector labels the leases of a burst by their oldest key, and does not repeat a long list of keys', async () => {
  const ids = Array.from({ length: 300 }, (_, i) => BigInt(i + 1));
  const keysOf = (id: bigint) =>
    id === 1n ? Array.from({ length: 1_000 }, (_, i) => `/${i}`) : ['/new', '/old'];
  const repeated: bigint[] = [];
  const respond = (id: bigint, withKeys: boolean) => {
    const keys = withKeys ? keysOf(id).map((key) => Buffer.from(key)) : [];
    return { TTL: 600, grantedTTL: 600, keys };
  };
  const etcd = {
    leases: async () => ({ leases: ids.map((ID) => ({ ID })) }),
    leaseBurst: async (sent: bigint[]) => sent.map((id) => respond(id, true)),
    leaseTimeToLive: async (id: bigint, withKeys: boolean) => {
      if (withKeys) repeated.push(id);
      return respond(id, withKeys);
    },
    range: async ({ key }: { key: Buffer }) => ({
      kvs: [{ createRevision: `${key}` === '/old' ? 2 : 3 }],
    }),
  } as unknown as EtcdConnection;
  const clock = new FakeClock();
  const leases = new LeaseInspector(etcd, clock);
  onTestFinished(() => leases.dispose());
  const changes: LeaseChange[] = [];
  const sink = { push: (change: LeaseChange) => void changes.push(change), end: () => {} };
  leases.follow(sink, { read: 'seen', withKeys: true });
  const labels = () =>
    ['2', '12c'].map((id) => `${followedLeases(changes).leases.get(id)?.steadyKey}`);
  await expect.poll(labels).toEqual(['/old', '/old']);
  expect(repeated).toEqual([]);
  clock.advance(6_000);
  await leases.refreshLeases({ clusterId: 'c', ids: ['1', '2'] });
  expect([repeated.includes(1n), repeated.includes(2n)]).toEqual([false, true]);
});

it("LeaseInspector does not report an earlier request's failure to a new subscriber", async () => {
  let refuse = () => {};
  const answers = [
    new Promise((_, reject) => {
      refuse = () => reject(new Error('connection refused'));
    }),
  ];
  const etcd = { leases: () => answers.shift() ?? Promise.resolve({ leases: [] }) };
  const leases = new LeaseInspector(etcd as unknown as EtcdConnection, new FakeClock());
  leases.count({ push: () => {}, end: () => {} });
  const first = new Promise((push, end) => leases.follow({ push, end }, { read: 'all' }));
  refuse();
  await expect(first).resolves.toMatchObject({ total: 0 });
  leases.dispose();
});

it('LeaseInspector recounts the leases only after the applied index changes', async () => {
  const clock = new FakeClock();
  let [applied, asked] = ['1', 0];
  const etcd = { leases: async () => ({ leases: [{ ID: BigInt(++asked) }] }) };
  const leases = new LeaseInspector(etcd as unknown as EtcdConnection, clock, () => applied);
  const totals: number[] = [];
  const stream = leases.count({ push: ({ total }) => totals.push(total), end: () => {} });
  const pass = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) {
      clock.advance(1_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await pass(10);
  expect(asked).toBe(1);
  applied = '2';
  await pass(4);
  expect(asked).toBe(2);
  expect(totals).toEqual([1]);
  stream.dispose();
  leases.dispose();
});

/** Follows one lease with a TTL of 30 s, whose server the test controls. */
function observing() {
  const clock = new FakeClock();
  const server = { startedAtMs: 0, raftTerm: 2, isDown: false, pausedAtMs: -1, keys: ['/b'] };
  const etcd = {
    leases: async () => {
      if (server.isDown) throw new Error('connection refused');
      return { leases: [{ ID: 1n }] };
    },
    leaseTimeToLive: async () => ({
      header: { raftTerm: server.raftTerm },
      TTL: Math.floor(29.9 - (clock.nowMs() - server.startedAtMs) / 1_000),
      grantedTTL: 30,
      keys: server.keys.map((key) => Buffer.from(key)),
    }),
    range: async ({ key }: { key: Buffer }) => ({
      kvs: [{ createRevision: server.keys.indexOf(`${key}`) }],
    }),
  } as unknown as EtcdConnection;
  server.startedAtMs = clock.nowMs();
  const leases = new LeaseInspector(etcd, clock, undefined, () => server.pausedAtMs);
  onTestFinished(() => leases.dispose());
  const changes: LeaseChange[] = [];
  const open = () =>
    leases.follow({ push: (one) => void changes.push(one), end: () => {} }, { read: 'all' });
  const pass = async (seconds: number) => {
    for (let i = 0; i <= seconds; i++) {
      if (i > 0) clock.advance(1_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
  };
  const restartTtl = () => {
    server.startedAtMs = clock.nowMs();
  };
  return { server, open, pass, restartTtl, row: () => followedLeases(changes).leases.get('1') };
}

it.each([
  ['nothing else has happened', {}, 'renewing'],
  ['the term has changed', { raftTerm: 3 }, 'unobserved'],
  ['expiry was paused', { pausedAtMs: 5 }, 'unobserved'],
  ['a request has failed', { isDown: true }, 'unobserved'],
])('LeaseInspector judges a restarted TTL when %s', async (_, change, state) => {
  const { server, open, pass, restartTtl, row } = observing();
  open();
  await pass(5);
  Object.assign(server, change);
  restartTtl();
  await pass(1);
  server.isDown = false;
  await pass(1);
  expect(row()?.state).toBe(state);
});

it('LeaseInspector continues its observations when the stream is opened again', async () => {
  const { open, pass, restartTtl, row } = observing();
  const stream = open();
  await pass(2);
  stream.dispose();
  await pass(10);
  restartTtl();
  open();
  await pass(0);
  expect(row()?.state).toBe('renewing');
});

it('LeaseInspector labels a lease with its oldest key until that is deleted', async () => {
  const { server, open, pass, row } = observing();
  server.keys = ['/b', '/a/1'];
  open();
  await pass(0);
  expect(`${row()?.firstKey} ${row()?.steadyKey} ${row()?.hasLockKey}`).toBe('/a/1 /b true');
  server.keys = ['/a/1', '/c'];
  await pass(6);
  expect(row()?.steadyKey).toBeUndefined();
});

it.each([
  [1, 32],
  [100, 600],
])(
  'at a round trip of %i ms, the first reading of 300 leases has %i requests in flight',
  async (roundTripMs, inFlight) => {
    const ids = Array.from({ length: 300 }, (_, i) => ({ ID: BigInt(i + 1) }));
    let requests = 0;
    const etcd = {
      roundTripMs,
      leases: async () => ({ leases: ids }),
      leaseTimeToLive: () => {
        requests += 1;
        return new Promise(() => {});
      },
    } as unknown as EtcdConnection;
    const leases = new LeaseInspector(etcd, systemClock);
    onTestFinished(() => leases.dispose());
    leases.follow({ push: () => {}, end: () => {} }, { read: 'seen' });
    await expect.poll(() => requests).toBe(inFlight);
  },
);

it('sends the IDs without reading any lease if the subscriber wants no details', async () => {
  const asked: bigint[] = [];
  const etcd = {
    leases: async () => ({ leases: [{ ID: 1n }] }),
    leaseTimeToLive: async (id: bigint) => asked.push(id),
  } as unknown as EtcdConnection;
  const leases = new LeaseInspector(etcd, systemClock);
  onTestFinished(() => leases.dispose());
  const changes: LeaseChange[] = [];
  leases.follow({ push: (change) => void changes.push(change), end: () => {} }, { read: 'none' });
  await expect.poll(() => changes).toMatchObject([{ added: '1' }]);
  expect(asked).toEqual([]);
});
