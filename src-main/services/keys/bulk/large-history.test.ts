/** Undo and resume on a store whose history is too large to replay. The store cannot watch. */
import { expect, it, vi } from 'vitest';
import { nameOf } from '#base/bytes.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { RemoteError } from '#remote/errors.ts';
import { type ReplayPolicy, replayPolicy } from '../revisions/replay-policy.ts';
import { deletedSince } from './deleted-since.ts';
import { findOutcome, guardedKeyReplay, MAX_REVISIONS_SEARCHED } from './txn-outcome.ts';

const key = Buffer.from('k');
const value = Buffer.from('v');
const clock = new FakeClock();

/** The key exists only at the revision `createdAt`. */
function largeStore(newest: number, createdAt = -1) {
  const header = { revision: newest };
  const row = { key, value, lease: 0n, createRevision: createdAt, modRevision: createdAt };
  const txn = async ({ success }: { success: { request: { value: { revision: number } } }[] }) => ({
    header,
    responses: success.map(({ request }) => {
      const kvs = request.value.revision === createdAt ? [row] : [];
      return { response: { $case: 'responseRange', value: { kvs } } };
    }),
  });
  const read = async () => ({ dbSizeInUse: 2 ** 30 });
  return { txn, read, range: async () => ({ header }), mayBe: async () => true };
}

function searchDeletions(etcd: object, keys: string[], policy?: ReplayPolicy) {
  const changes = keys.map((name) => ({ key: Buffer.from(name), put: null }));
  const journal = { done: () => [{ revision: 5, steps: [{ changes }] }] };
  return deletedSince(
    etcd as never,
    journal as never,
    { signal: new AbortController().signal, clock },
    policy,
  );
}

it.each([
  [1_000, 133, { kind: 'applied', revision: 133 }],
  [1_000, 134, { kind: 'applied', revision: 134 }],
  [1_000, -1, { kind: 'notApplied' }],
  [MAX_REVISIONS_SEARCHED + 6, -1, { kind: 'unknown', checkedAt: MAX_REVISIONS_SEARCHED + 6 }],
])(
  'finds the outcome of a lost write by reads: %i revisions, created at %i',
  async (newest, at, outcome) => {
    const etcd = largeStore(newest, at);
    const source = { ...etcd, replayKey: guardedKeyReplay(etcd as never, clock) };
    const changes = [{ key, expectModRevision: 0, put: { value, lease: 0n }, old: null }];
    expect(
      await findOutcome(source as never, { steps: [{ changes }], sentAfter: 5 } as never),
    ).toEqual(outcome);
  },
);

it.each([6, 133, 999])('finds the deletion of one key that was created again at %i', async (at) => {
  expect(await searchDeletions(largeStore(1_000, at), ['k'])).toEqual({
    revisions: new Map([[nameOf(key), at + 1]]),
    isComplete: true,
  });
});

it.each([10, 700])('finds a deletion after %i if a compaction overtakes the reads', async (at) => {
  const store = largeStore(1_000, at);
  let compactedAt = 0;
  const range = async ({ revision = 0 }) => {
    if (revision === 0 || revision >= compactedAt) return store.range();
    const cause = { outcome: 'refused', elsewhere: false, endpoint: '' } as const;
    throw new RemoteError({ ...cause, code: 'Compacted' }, 'compacted');
  };
  const txn: typeof store.txn = async (reads) => {
    await Promise.all(reads.success.map(({ request }) => range(request.value)));
    compactedAt = 600;
    return store.txn(reads);
  };
  const found = await searchDeletions({ ...store, range, txn }, ['k']);
  expect(found).toEqual({ revisions: new Map([[nameOf(key), at + 1]]), isComplete: false });
});

it('reports an incomplete search if the snapshot is older than the store', async () => {
  const etcd = { range: () => Promise.reject(new Error('future revision')) } as never;
  const openCopy = async () => ({ etcd, close: async () => {} });
  const found = await searchDeletions(largeStore(1_000), ['a', 'b'], { openCopy });
  expect(found.isComplete).toBe(false);
});

it('neither downloads nor replays with `skip`, and leaves that choice to a caller with `refuse`', async () => {
  const [openCopy, candidates] = [vi.fn(), vi.fn()];
  const search = (ifExpensive: 'skip' | 'refuse') =>
    searchDeletions(
      { ...largeStore(90_000), candidates },
      ['a', 'b'],
      replayPolicy({ ifExpensive }, { openCopy }),
    );
  expect(await search('skip')).toMatchObject({ isComplete: false });
  await expect(search('refuse')).rejects.toMatchObject({ code: 'Expensive' });
  expect([openCopy.mock.calls, candidates.mock.calls]).toEqual([[], []]);
});
