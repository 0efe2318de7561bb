import { expect, it } from 'vitest';
import { KeyAccess } from '#common/users/key-access.ts';
import type { NodeRole, NodeView } from '#contract/overview/overview.ts';
import type { StorageMember, StorageView } from '#contract/storage/view.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { failure } from '../shared/errors.ts';
import { planReclaim, type ReclaimedStorage, reclaim } from './reclaim.ts';

function member(name: string, role: NodeRole = 'follower'): StorageMember {
  return { name, memberId: name, role, dbSizeBytes: 100, dbSizeInUseBytes: 90, quotaBytes: 100 };
}

const NOSPACE = { memberId: 'a', name: 'a', type: 'NOSPACE' } as const;
const WITHOUT_C = {
  members: [member('a', 'leader'), member('b')],
  unreachable: [{ name: 'c', error: 'connection refused' }],
};

/** Returns a full cluster that records its writes. `afterBytes` has the sizes that its defragmentations leave. */
function fullCluster(
  change: Partial<StorageView> = {},
  afterBytes: number[] = [],
  diverged: string[] = [],
) {
  const writes: string[] = [];
  const view = {
    members: [member('a', 'leader'), member('b'), member('c')],
    revision: 50,
    compactRevision: 0,
    alarms: [NOSPACE],
    unreachable: [],
    ...change,
  } as StorageView;
  const nodes = ['a', 'b', 'c'].map((name) => {
    const isWorking = view.members.some((one) => one.name === name);
    return { name, isLearner: false, isWorking, cutFrom: [] as string[] } as NodeView;
  });
  const storage: ReclaimedStorage = {
    examine: async () => ({ view: { ...view }, nodes, diverged }),
    access: {
      fresh: async () => ({ kind: 'unrestricted', user: null, keys: new KeyAccess(null) }),
    },
    isRoot: async () => true,
    viewWhere: async () => view,
    requireAddressable: async () => {},
    compact: async ({ revision }) => {
      writes.push(`compact ${revision}`);
      return { revision };
    },
    defragment: async ({ node, insist }) => {
      writes.push(`defragment ${node}${insist ? ' anyway' : ''}`);
      return { beforeBytes: 100, afterBytes: afterBytes.shift() ?? 10 };
    },
    disarm: async ({ type }) => {
      writes.push(`disarm ${type}`);
      view.alarms = [];
      return {};
    },
  };
  const run = async (request: Partial<StreamParsed<'storage.reclaim'>> = {}) => {
    const plan = { compactTo: 40, nodes: ['a', 'b', 'c'], insist: false, requiresAll: true };
    const events = [];
    for await (const event of reclaim(storage, { clusterId: 'x', ...plan, ...request })) {
      events.push(event);
    }
    return events;
  };
  return { storage, writes, run };
}

it.each([
  ['denies it', async () => false, 'only root'],
  ['does not respond', () => Promise.reject(failure('Timeout', 'no response')), 'no response'],
])('does not compact if etcd, asked for root permission, %s', async (_, isRoot, reason) => {
  const { storage, writes, run } = fullCluster();
  storage.isRoot = isRoot;
  await expect(run()).rejects.toThrow(reason);
  expect(writes).toEqual([]);
});

it('reclaims on a server without the Auth service', async () => {
  const { storage, run } = fullCluster();
  storage.isRoot = () => Promise.reject(failure('Unsupported', 'unknown service'));
  expect((await run()).at(-1)).toEqual({ kind: 'done' });
});

it('compacts to the confirmed revision, defragments the leader last, and disarms', async () => {
  const { writes, run } = fullCluster();
  expect((await run()).at(-1)).toEqual({ kind: 'done' });
  expect(writes).toEqual([
    'compact 40',
    'defragment b',
    'defragment c',
    'defragment a',
    'disarm NOSPACE',
  ]);
});

it('defragments a member again if it stays much larger than the others', async () => {
  const { writes, run } = fullCluster({ alarms: [] }, [90, 10, 10, 12]);
  const checked = (await run({ compactTo: null })).find((event) => event.kind === 'checked');
  expect(writes).toEqual(['defragment b', 'defragment c', 'defragment a', 'defragment b']);
  expect(checked?.members[0]).toEqual({
    name: 'b',
    beforeBytes: 100,
    afterBytes: 12,
    quotaBytes: 100,
  });
});

it.each<[string, Partial<StorageView>, string[], RegExp]>([
  ['a CORRUPT alarm', { alarms: [{ ...NOSPACE, type: 'CORRUPT' }] }, ['a'], /CORRUPT/],
  ['a member that has failed since the plan', WITHOUT_C, ['a', 'b', 'c'], /c can no longer/],
  ['no spare member', WITHOUT_C, ['a', 'b'], /would cost the quorum/],
])('changes nothing with %s', async (_, view, nodes, message) => {
  const { writes, run } = fullCluster(view);
  await expect(run({ nodes })).rejects.toThrow(message);
  expect(writes).toEqual([]);
});

it('changes nothing if a requested member cannot be addressed, even if the user insists', async () => {
  const { storage, writes, run } = fullCluster();
  storage.requireAddressable = async ({ name }) => {
    if (name === 'c') throw failure('FailedPrecondition', 'balanced');
  };
  await expect(run({ insist: true })).rejects.toThrow('balanced');
  expect(writes).toEqual([]);
  await run({ nodes: ['a', 'b'] });
  expect(writes).toContain('compact 40');
});

it('keeps the history of members whose data differs, unless the user insists', async () => {
  const { writes, run } = fullCluster({}, [], ['c']);
  await expect(run()).rejects.toThrow('the data of c differs');
  expect(writes).toEqual([]);
  await run({ insist: true });
  expect(writes).toContain('compact 40');
});

it('plans without a spare member, and runs if the user insists', async () => {
  const { storage, writes, run } = fullCluster(WITHOUT_C);
  expect(await planReclaim(storage, true)).toMatchObject({
    skipped: [{ name: 'c', reason: 'connection refused' }],
    outage: { name: 'b', failing: ['c'] },
    obstacle: { code: 'FailedPrecondition' },
  });
  await run({ nodes: ['a', 'b'], insist: true, requiresAll: false });
  expect(writes).toEqual([
    'compact 40',
    'defragment b anyway',
    'defragment a anyway',
    'disarm NOSPACE',
  ]);
});

it('keeps the alarm if current values still fill the quota', async () => {
  const { writes, run } = fullCluster({}, [100, 100, 100]);
  await expect(run()).rejects.toThrow('b still uses');
  expect(writes).not.toContain('disarm NOSPACE');
});

it('continues if another client has compacted, and stops at any other failure', async () => {
  const { storage, writes, run } = fullCluster({ alarms: [] });
  storage.compact = () => Promise.reject(failure('NoLeader', 'no leader'));
  await expect(run()).rejects.toThrow('no leader');
  expect(writes).toEqual([]);
  storage.compact = () => Promise.reject(failure('Compacted', 'compacted'));
  expect(await run()).toContainEqual({ kind: 'compacted', revision: 40, isRepeated: true });
});

it('fails if the alarm returns', async () => {
  const { storage, run } = fullCluster();
  storage.disarm = async () => ({});
  await expect(run()).rejects.toThrow('raised again');
});
