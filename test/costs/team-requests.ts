/** The requests that a team's user must be able to rely on, in addition to the reads of reads.ts. */
import { prefixEnd } from '#base/bytes.ts';
import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import type { RoleVerdict } from '#contract/users/users.ts';
import { bytes } from '#services/testing/client.ts';
import { call, type Read, readStream, type Scene, stream } from './reads.ts';
import { APP_LEASE } from './store.ts';
import { READ_ONLY, READABLE, setTeamRole } from './team.ts';

const ALL = bytes('');
const ranges = READABLE.map((prefix) => ({ prefix: bytes(prefix) }));
const acceptsReadable = true;
const filter = { prefix: ALL, isKey: false, onlyDeletions: false, acceptsReadable };
const LAST_KEY = '/scratch/last';

/** Changes a key of each prefix, and returns the first revision. */
async function touchEveryPrefix({ store }: Scene): Promise<number> {
  const revisions = [];
  for (const key of ['/app/seen', '/many/seen', `${READ_ONLY}seen`, LAST_KEY]) {
    revisions.push((await store.etcd.put({ key: Buffer.from(key) })).header?.revision ?? 0);
  }
  return Math.min(...revisions);
}

/** Waits for the keys of every lease, because the IDs, the TTLs and the keys arrive in separate items. */
async function followLeasesUntilNamed(scene: Scene): Promise<void> {
  const input = { clusterId: scene.clusterId, read: 'seen', acceptsReadable } as const;
  const named = new Set<string>();
  await readStream(scene, 'leases.follow', input, ({ rows, total }) => {
    for (const { id, keyCount } of rows) if (keyCount !== null) named.add(id);
    return total > 0 && named.size >= total;
  });
}

/** The reads of all keys as the window sends them. A refusal would leave a view empty. */
export const VIEW_READS: Read[] = [
  stream('cluster.overview', {}, ({ leader }) => leader !== null),
  call('keys.list', { prefix: bytes(READ_ONLY), limit: 10 }),
  stream('keys.search', {
    prefix: bytes('/app/'),
    moreRanges: ranges.slice(1),
    mode: 'contains',
    text: 'e',
  }),
  stream('keys.export', { scope: { kind: 'several', ranges, keys: [] }, format: 'jsonl' }),
  stream(
    'watch.open',
    async (scene) => {
      const startRevision = await touchEveryPrefix(scene);
      return { key: ALL, rangeEnd: prefixEnd(ALL), startRevision, acceptsReadable };
    },
    (item) => item.kind === 'events' && item.events.some(({ key }) => `${key}` === LAST_KEY),
  ),
  call('history.page', async (scene) => ({ filter, after: (await touchEveryPrefix(scene)) - 1 })),
  call('leases.choices', { acceptsReadable }),
  { name: 'leases.follow', run: followLeasesUntilNamed },
  stream('leases.locks', { acceptsReadable }, ({ isLoading }) => !isLoading),
  call('leases.keys', { id: APP_LEASE.toString(16) }),
  call('users.current', {}),
];

/** More keys than two transactions take, so that a change can stop halfway. */
export const OWN_KEYS = Array.from({ length: 300 }, (_, i) => `/app/bulk/${1_000 + i}`);
/** It sorts after OWN_KEYS. */
export const SHARED_KEY = `${READ_ONLY}bulk/1`;
const OWN = bytes('/app/bulk/');

export interface Change {
  name: string;
  /** Set if the role forbids the change. The refusal must name this key. */
  forbidden?: string;
  /** Runs before the state of the store is recorded. */
  plan(scene: Scene): Promise<{ preview?(): Promise<unknown>; run(): Promise<unknown> }>;
}

async function last<N extends StreamName>(
  scene: Scene,
  name: N,
  input: Omit<StreamInput<N>, 'clusterId'>,
): Promise<StreamItem<N>> {
  const full = { ...input, clusterId: scene.clusterId } as StreamInput<N>;
  return (await readStream(scene, name, full)).items.at(-1) as StreamItem<N>;
}

export async function revisionOf({ store }: Pick<Scene, 'store'>): Promise<number> {
  return (await store.etcd.range({ key: Buffer.of(0) })).header?.revision ?? 0;
}

/** Throws the error that the run would have, as the preview reports it. */
async function permitted(preview: Promise<RoleVerdict>): Promise<void> {
  const { denial } = await preview;
  if (denial !== undefined) throw denial.error;
}

const own: BulkScope = { kind: 'prefix', prefix: OWN };
const mixed: BulkScope = { kind: 'several', ranges: [{ prefix: OWN }], keys: [bytes(SHARED_KEY)] };

function bulk(scope: BulkScope, action: BulkAction): Change['plan'] {
  return async (scene) => ({
    preview: () => permitted(last(scene, 'keys.bulkCheck', { scope, action })),
    run: async () =>
      last(scene, 'keys.bulkRun', { scope, action, revision: await revisionOf(scene) }),
  });
}

function rename(kind: 'copy' | 'move', from: string, to: string): Change['plan'] {
  const action = { kind, from: bytes(from), to: bytes(to) };
  return bulk({ kind: 'prefix', prefix: bytes(from) }, action);
}

/** A copy from another cluster is staged as an import too. */
function importWith(key: string, value: string, except: string[] = []): Change['plan'] {
  return async (scene) => {
    const { client, clusterId } = scene;
    const { id } = await client.call('keys.importOpen', { clusterId });
    const rows = [...OWN_KEYS.map((one) => ({ key: one, value: 'new' })), { key, value }];
    const file = rows.map((row) => `${JSON.stringify(row)}\n`).join('');
    await client.call('keys.importChunk', { clusterId, id, bytes: bytes(file) });
    const input = { id, rules: { overwrite: true, except: except.map(bytes) } };
    return {
      preview: () => permitted(last(scene, 'keys.importCheck', input)),
      run: async () =>
        last(scene, 'keys.importRun', { ...input, revision: await revisionOf(scene) }),
    };
  };
}

function splitSave(key: string): Change['plan'] {
  return async ({ client, clusterId }) => ({
    async run() {
      const keys = [...OWN_KEYS.slice(0, 127).map((one) => `${one}/a`), key];
      // Two of these values exceed the limit of a request.
      const valueAt = (i: number) => bytes('v'.repeat(i % 127 === 0 ? 900_000 : 1));
      const changes = keys.map((one, i) => ({
        key: bytes(one),
        value: valueAt(i),
        expectModRevision: 0,
      }));
      const { stop } = await client.call('keys.putAll', { clusterId, changes, maySplit: true });
      if (stop !== null) throw 'error' in stop ? stop.error : new Error(stop.kind);
    },
  });
}

/** Deletes the keys and undoes that `undos` times under a wider role, and then plans the next undo. */
function undo(scope: BulkScope, undos: number): Change['plan'] {
  return async (scene) => {
    await setTeamRole(scene.store, READABLE);
    const deletion = await bulk(scope, { kind: 'delete' })(scene);
    let { id } = (await deletion.run()) as { id: string };
    for (let i = 0; i < undos; i++) ({ id } = await last(scene, 'keys.bulkUndo', { id }));
    await setTeamRole(scene.store);
    return {
      preview: () =>
        permitted(scene.client.call('keys.undoCheck', { clusterId: scene.clusterId, id })),
      run: () => last(scene, 'keys.bulkUndo', { id }),
    };
  };
}

/** Previews the revert of a deletion under a wider role, so that the run has a digest. */
function revert(prefix: string): Change['plan'] {
  return async (scene) => {
    const key = Buffer.from(prefix);
    await scene.store.etcd.deleteRange({ key, rangeEnd: prefixEnd(key) });
    const input = {
      filter: { prefix: key, isKey: false, onlyDeletions: false },
      revision: await revisionOf(scene),
      rules: { includesLeased: true },
    };
    await setTeamRole(scene.store, READABLE);
    const { revision: checkedAt, digest } = await last(scene, 'history.revertCheck', input);
    await setTeamRole(scene.store);
    return {
      preview: () => permitted(last(scene, 'history.revertCheck', input)),
      run: () => last(scene, 'history.revert', { ...input, checkedAt, digest }),
    };
  };
}

const reclaim: Change['plan'] = async (scene) => {
  const { client, clusterId } = scene;
  const { nodes } = await client.overviewWhere(clusterId, () => true, 'the members');
  const input = { compactTo: await revisionOf(scene), nodes: nodes.map(({ name }) => name) };
  return {
    preview: () => client.call('storage.reclaimPlan', { clusterId }),
    run: () => last(scene, 'storage.reclaim', input),
  };
};

const SHARED = `${READ_ONLY}bulk/`;
const lease = { kind: 'lease', lease: APP_LEASE.toString(16) } as const;

export const CHANGES: Change[] = [
  { name: 'import with an unchanged read-only key', plan: importWith(SHARED_KEY, 'old') },
  { name: 'import that excepts a read-only key', plan: importWith(SHARED_KEY, 'x', [SHARED_KEY]) },
  { name: 'import of a read-only key', forbidden: SHARED_KEY, plan: importWith(SHARED_KEY, 'x') },
  { name: 'import of an unreadable key', forbidden: '/many/x', plan: importWith('/many/x', 'x') },
  { name: 'copy from a read-only prefix', plan: rename('copy', SHARED, '/scratch/bulk/') },
  {
    name: 'copy to a read-only prefix',
    forbidden: `${SHARED}1000`,
    plan: rename('copy', '/app/bulk/', SHARED),
  },
  {
    name: 'copy to an unreadable prefix',
    forbidden: '/many/1000',
    plan: rename('copy', '/app/bulk/', '/many/'),
  },
  { name: 'move between writable prefixes', plan: rename('move', '/app/bulk/', '/scratch/bulk/') },
  {
    name: 'move to a read-only prefix',
    forbidden: `${SHARED}1000`,
    plan: rename('move', '/app/bulk/', SHARED),
  },
  {
    name: 'move from a read-only prefix',
    forbidden: SHARED_KEY,
    plan: rename('move', SHARED, '/scratch/bulk/'),
  },
  { name: 'delete', plan: bulk(own, { kind: 'delete' }) },
  {
    name: 'delete of a read-only key',
    forbidden: SHARED_KEY,
    plan: bulk(mixed, { kind: 'delete' }),
  },
  { name: 'lease change', plan: bulk(own, lease) },
  { name: 'lease change of a read-only key', forbidden: SHARED_KEY, plan: bulk(mixed, lease) },
  { name: 'split save', plan: splitSave('/scratch/bulk/1') },
  { name: 'split save of a read-only key', forbidden: `${SHARED}2`, plan: splitSave(`${SHARED}2`) },
  { name: 'undo', plan: undo(own, 0) },
  { name: 'undo of a read-only key', forbidden: SHARED_KEY, plan: undo(mixed, 0) },
  { name: 'redo', plan: undo(own, 1) },
  { name: 'redo of a read-only key', forbidden: SHARED_KEY, plan: undo(mixed, 1) },
  { name: 'revert', plan: revert('/app/bulk/') },
  { name: 'revert of a read-only key', forbidden: SHARED_KEY, plan: revert(SHARED) },
  { name: 'reclaim', forbidden: 'root', plan: reclaim },
];
