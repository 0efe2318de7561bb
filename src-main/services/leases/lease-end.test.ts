import { describe, expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { MAX_ENDED_KEYS, MAX_ENDED_LEASES } from '#contract/leases/ended.ts';
import { LeaseTimeToLiveResponse, RangeResponse, ResponseHeader } from '#proto/etcd/rpc.ts';
import { RemoteError } from '#remote/errors.ts';
import { findDeletedLeases, markEarlierKeys } from './deleted-keys.ts';
import { LeaseObserver } from './lease-observer.ts';

const KEY = Buffer.from('user.rpc/10');

function setUp() {
  const clock = new FakeClock();
  const world = { sleptMs: 0, pausedAtMs: 0, raftTerm: 2, revision: 5 };
  const wallClockMs = () => clock.nowMs() + world.sleptMs;
  const observer = new LeaseObserver(clock, () => world.pausedAtMs, wallClockMs);
  const header = () => ResponseHeader.create(world);
  const read = (TTL: number, id = 10n, keys = [KEY]) => {
    const response = LeaseTimeToLiveResponse.create({
      header: header(),
      TTL,
      grantedTTL: 10,
      keys,
    });
    observer.record(id, response, clock.nowMs(), true);
  };
  /** Reads the lease once a second. */
  const poll = async (...ttls: number[]) => {
    for (const ttl of ttls) {
      await clock.advance(1_000);
      read(ttl);
    }
  };
  const vanishAfter = async (ms: number) => {
    await clock.advance(ms);
    observer.retain(new Set(), header(), clock.nowMs());
    return observer.ended.get('a');
  };
  return { clock, world, observer, header, read, poll, vanishAfter };
}

describe('the cause of a lease’s end', () => {
  it.each([
    ['revoked', 'is gone before it could expire', [9, 8, 7], 1_000],
    ['expired', 'is gone after its last second', [2, 1, 0], 1_000],
    ['expired', 'was overdue', [0, -1, -2], 60_000],
    ['ended', 'was not seen in its last second', [4, 3, 2], 3_000],
    ['ended', 'could have been renewed after its last second', [2, 1, 0], 20_000],
    ['ended', 'was not observed for a while', [9, 8, 7], 60_000],
  ])('is "%s" if it %s', async (cause, _, ttls, gapMs) => {
    const { poll, vanishAfter } = setUp();
    await poll(...ttls);
    expect((await vanishAfter(gapMs))?.cause).toBe(cause);
  });

  it.each([{ raftTerm: 3 }, { pausedAtMs: 1 }, { sleptMs: 60_000 }])(
    'is unknown after %j',
    async (change) => {
      const { world, poll, vanishAfter } = setUp();
      await poll(9, 8);
      Object.assign(world, change);
      expect((await vanishAfter(1_000))?.cause).toBe('ended');
    },
  );
});

describe('the ended leases', () => {
  it('keep their last keys, their last renewal and their plot', async () => {
    const { clock, read, poll, vanishAfter } = setUp();
    await poll(8, 7, 9, 8);
    read(8, 10n, []);
    const lastSeenAtMs = clock.nowMs();
    const ended = await vanishAfter(1_000);
    expect(ended).toMatchObject({ lastSeenAtMs, keyCount: 1, grantedTtl: 10 });
    expect(ended?.keys).toEqual([{ key: new Uint8Array(KEY), revision: 5 }]);
    expect(lastSeenAtMs - (ended?.renewedAtMs ?? 0)).toBe(1_500);
    expect(ended?.history?.spans).toHaveLength(2);
  });

  it.each([
    [1_000, undefined],
    [180_000, true],
  ])('may have been renewed later only after a gap: %i ms', async (gapMs, mayHaveRenewedLater) => {
    const { observer, poll, vanishAfter } = setUp();
    await poll(8, 7, 9, 8);
    expect((await vanishAfter(gapMs))?.mayHaveRenewedLater).toBe(mayHaveRenewedLater);
    const source = { observer, methodAt: () => undefined, checkLease: async () => false };
    const deletion = { key: KEY, revision: 9, lease: 'a' };
    const [lease] = await findDeletedLeases(source as never, [deletion]);
    expect(lease?.mayHaveRenewedLater).toBe(mayHaveRenewedLater);
  });

  it('may have been renewed later if a restart of the TTL hides the renewals', async () => {
    const { observer, poll } = setUp();
    await poll(8, 7, 9, 8, 7);
    expect(observer.lastRenewal('a').mayHaveRenewedLater).toBeUndefined();
    observer.noteOutage();
    await poll(9);
    expect(observer.lastRenewal('a').mayHaveRenewedLater).toBe(true);
  });

  it('are limited in number and in keys, and leases that were never seen do not evict them', async () => {
    const { observer, read, vanishAfter } = setUp();
    const keys = Array.from({ length: 50 }, (_, i) => Buffer.from(`k${i}`));
    for (let id = 1n; id <= MAX_ENDED_LEASES + 5; id++) read(9, id, keys);
    await vanishAfter(1_000);
    for (let id = 10_000n; id < 12_000n; id++) observer.noteEnd(id);
    const list = observer.ended.list();
    expect([list.length, list.at(-1)?.id]).toEqual([MAX_ENDED_LEASES, '6']);
    expect(observer.ended.unlisted).toBe(5);
    expect([list[0]?.keys.length, list[0]?.keyCount]).toEqual([MAX_ENDED_KEYS, 50]);
    expect(observer.ended.get('1')).toMatchObject({ cause: 'revoked', keys: [] });
  });

  it('exclude a lease that is newer than the list, and one that is granted again', async () => {
    const { clock, observer, header, poll, vanishAfter } = setUp();
    const sentAtMs = clock.nowMs();
    await poll(9);
    observer.retain(new Set(), header(), sentAtMs);
    expect(observer.ended.list()).toEqual([]);
    expect(await vanishAfter(1_000)).toBeDefined();
    await poll(9);
    expect(observer.ended.list()).toEqual([]);
  });
});

it('does not blame a lease for a key that was deleted before it expired', async () => {
  const { world, observer, poll, vanishAfter } = setUp();
  world.revision = 6;
  await poll(2, 1, 0);
  await vanishAfter(1_000);
  const source = {
    etcd: {} as never,
    observer,
    checkLease: async () => false,
    methodAt: () => undefined,
  };
  const deletions = [6, 7].map((revision) => ({ key: KEY, revision, lease: 'a' }));
  expect(await findDeletedLeases(source, deletions)).toMatchObject([
    { state: 'expired', hasOutlivedKey: true },
    { state: 'expired', hasOutlivedKey: false },
  ]);
});

it.each([
  ['deleted', []],
  ['detached', [{ lease: 11n }]],
  [undefined, [{ lease: 10n }]],
  [undefined, null],
])(
  'marks an ended lease’s key as %s if it was stored as %o just before the end',
  async (mark, kvs) => {
    const { world, observer, read, vanishAfter } = setUp();
    read(2);
    world.revision = 8;
    for (const ttl of [1, 0]) read(ttl, 10n, []);
    const ended = await vanishAfter(1_000);
    const revisions: unknown[] = [];
    const range = async ({ revision }: { revision?: number }) => {
      revisions.push(revision);
      const rule = {
        code: 'Compacted',
        outcome: 'refused',
        elsewhere: false,
        endpoint: '',
      } as const;
      if (kvs === null) throw new RemoteError(rule, 'compacted');
      return RangeResponse.create({ kvs });
    };
    for (let i = 0; i < 2; i++) await markEarlierKeys({ range }, observer.ended.list(), 1);
    expect([ended?.keys[0]?.leftEarlier, revisions]).toEqual([mark, [8]]);
  },
);
