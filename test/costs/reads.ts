/**
 * How to run each read of the contract. An input names the data that grows wherever the declared cost allows that, and
 * has the same result at both sizes unless the cost is the whole store. The result of a read whose cost is `result`
 * grows with `store.items`.
 */
import { prefixEnd } from '#base/bytes.ts';
import { until } from '#base/testing/wait.ts';
import { CALLS, type CallInput, type CallName } from '#contract/calls.ts';
import type { Cost, Declared } from '#contract/define.ts';
import { STREAMS, type StreamInput, type StreamItem, type StreamName } from '#contract/streams.ts';
import { bytes, type TestClient } from '#services/testing/client.ts';
import { APP_LEASE, type Store } from './store.ts';

export interface Scene {
  store: Store;
  client: TestClient;
  clusterId: string;
  folder: string;
  /** Leaves everything so far out of the measurement. */
  restart(): Promise<void>;
}

export interface Read {
  name: CallName | StreamName;
  /** Names another method of the same read, which has only the declared cost. */
  method?: string;
  run(scene: Scene): Promise<unknown>;
}

const DECLARED: Record<string, Declared> = { ...CALLS, ...STREAMS };

/** The reads that a remote etcd can serve. */
export const DECLARED_COSTS = new Map<string, Cost>(
  Object.entries(DECLARED).flatMap(([name, one]) => {
    const isLocal = one.needs === 'processes' || one.needs === 'faults';
    return one.effect === 'read' && !isLocal ? [[name, one.cost]] : [];
  }),
);

const WAIT_MS = 120_000;
type Given<T> =
  Omit<T, 'clusterId'> | ((scene: Scene) => Omit<T, 'clusterId'> | Promise<Omit<T, 'clusterId'>>);

async function inputOf<T>(name: string, given: Given<T>, scene: Scene): Promise<T> {
  const input = typeof given === 'function' ? await given(scene) : given;
  await scene.restart();
  const hasCluster = 'clusterId' in (DECLARED[name]?.input.shape ?? {});
  return { ...input, ...(hasCluster && { clusterId: scene.clusterId }) } as T;
}

export function call<N extends CallName>(name: N, input: Given<CallInput<N>>): Read {
  return { name, run: async (scene) => scene.client.call(name, await inputOf(name, input, scene)) };
}

/** Reads a stream until it ends, or until `isEnough` accepts an item. */
export async function readStream<N extends StreamName>(
  { client }: Scene,
  name: N,
  input: StreamInput<N>,
  isEnough: (item: StreamItem<N>) => unknown = () => false,
) {
  const opened = client.open(name, input);
  await until(name, () => opened.ends.length > 0 || opened.items.some(isEnough), WAIT_MS);
  if (opened.ends[0] !== undefined) throw Object.assign(new Error(), opened.ends[0]);
  return opened;
}

export function stream<N extends StreamName>(
  name: N,
  input: Given<StreamInput<N>>,
  isEnough?: (item: StreamItem<N>) => unknown,
): Read {
  return {
    name,
    run: async (scene) => readStream(scene, name, await inputOf(name, input, scene), isEnough),
  };
}

/** A stream that stays open also loses its connection once. It then recovers, or ends and is opened again. */
function live<N extends StreamName>(
  name: N,
  given: Given<StreamInput<N>>,
  isLive: (item: StreamItem<N>) => unknown = () => true,
): Read {
  const run = async (scene: Scene) => {
    const input = await inputOf(name, given, scene);
    const { items, ends } = await readStream(scene, name, input, isLive);
    await scene.store.settled();
    items.length = 0;
    scene.store.cable.cut();
    await until(`${name} to recover`, () => ends.length > 0 || items.some(isLive), WAIT_MS);
    if (ends.length > 0) await readStream(scene, name, input, isLive);
    await scene.store.settled();
  };
  return { name, run };
}

const first = () => true;
const ALL = bytes('');
const APP = bytes('/app/');
const LARGE = bytes('/large/');
const CONFIG = bytes('/app/config');
const ITEMS = bytes('/app/items/');
const OLD = bytes('/app/old');
const LEASE = APP_LEASE.toString(16);
const scope = { kind: 'prefix', prefix: APP } as const;
const filter = { prefix: ALL, isKey: false, onlyDeletions: false };
const below = (key: Uint8Array) => ({ key, rangeEnd: prefixEnd(key) });
const edit = ({ store }: Scene) => ({ key: CONFIG, revision: store.revisions.edit });
const newest = ({ store }: Scene) => ({ revision: store.revisions.deletion });

/** Deletes new keys in a bulk operation, and returns the operation. */
async function operation(scene: Scene): Promise<{ id: string }> {
  const { etcd, items: length } = scene.store;
  const keys = Array.from({ length }, (_, i) => Buffer.from(`/scratch/${i}`));
  const puts = await Promise.all(keys.map((key) => etcd.put({ key })));
  const revision = Math.max(...puts.map(({ header }) => header?.revision ?? 0));
  const { items } = await readStream(scene, 'keys.bulkRun', {
    clusterId: scene.clusterId,
    scope: { kind: 'keys', keys },
    action: { kind: 'delete' },
    revision,
  });
  return { id: items[0]?.id ?? '' };
}

async function upload({ client, clusterId, store }: Scene) {
  const { id } = await client.call('keys.importOpen', { clusterId });
  // Everything that grows lies between these keys.
  const items = Array.from({ length: store.items }, (_, i) => `/app/items/${i}`);
  const file = [...items, '/zone']
    .map((key) => `${JSON.stringify({ key, value: 'a' })}\n`)
    .join('');
  await client.call('keys.importChunk', { clusterId, id, bytes: bytes(file) });
  return { id, rules: { overwrite: true } };
}

/** Lists a level of large folders and a level of keys. A page can end early, so it reads them all. */
async function listLevels({ client, clusterId, restart }: Scene): Promise<void> {
  await restart();
  for (const prefix of [bytes('/'), ITEMS]) {
    const input = { clusterId, prefix, separator: bytes('/'), limit: 1_000 };
    let { next } = await client.call('keys.level', input);
    while (next !== null) ({ next } = await client.call('keys.level', { ...input, from: next }));
  }
}

function afterListingLeases<T>(input: T) {
  return async (scene: Scene) => {
    await readStream(scene, 'leases.follow', { clusterId: scene.clusterId, read: 'none' }, first);
    return input;
  };
}

export const READS: Read[] = [
  call('backups.run', ({ folder }) => ({ folder })),
  stream('clients.follow', {}, first),
  stream('clients.requests', {}, first),
  call('clients.detail', { client: 'a' }),
  call('clients.ofKey', { key: CONFIG }),
  call('clients.deleterOf', { key: CONFIG }),
  live('cluster.overview', {}, ({ leader }) => leader !== null),
  stream('clusters.clientAccess', {}, first),
  call('clusters.identify', {}),
  live('consistency.follow', { key: CONFIG }),
  call('database.samples', { afterMs: 0 }),
  stream('database.follow', {}, first),
  call('diagnosis.run', { depth: 'full' }),
  call('diagnosis.series', {}),
  call('diagnosis.upgrade', {}),
  call('compare.locate', { prefix: ALL }),
  stream(
    'compare.run',
    ({ clusterId, store }) => ({
      left: { clusterId, prefix: APP },
      right: { clusterId, prefix: APP, revision: store.revisions.edit },
    }),
    ({ isDone }) => isDone,
  ),
  stream('compare.obstacles', { scope }),
  stream('compare.rows', (scene) => ({ scope, ...newest(scene) })),
  call('history.page', { filter, ifExpensive: 'refuse' }),
  {
    ...call('history.page', (scene) => {
      const { revision } = newest(scene);
      return { filter, upTo: revision, listedAt: revision };
    }),
    method: 'history.page of net changes',
  },
  call('history.entry', (scene) => ({ filter, ...newest(scene) })),
  call('history.otherKeys', (scene) => ({ filter, ...newest(scene) })),
  call('history.summaries', (scene) => ({ changes: [edit(scene)] })),
  call('history.matches', (scene) => ({ search: { words: ['absent'] }, changes: [edit(scene)] })),
  call('history.operation', async (scene) => ({ filter, ...(await operation(scene)) })),
  call('history.values', edit),
  stream('history.revertCheck', (scene) => ({
    filter,
    rules: { includesLeased: true },
    ...newest(scene),
  })),
  call('history.revertKeys', async (scene) => {
    const input = {
      clusterId: scene.clusterId,
      filter,
      rules: { includesLeased: true },
      ...newest(scene),
    };
    const { items } = await readStream(scene, 'history.revertCheck', input);
    const { revision: checkedAt = 0, digest = '' } = items.at(-1) ?? {};
    return { ...newest(scene), checkedAt, digest, offset: 0, limit: 1 };
  }),
  call('keys.bounds', {}),
  stream('keys.bulkCheck', {
    scope,
    action: { kind: 'copy', from: APP, to: LARGE },
  }),
  call('keys.count', below(APP)),
  call('keys.countFolders', (scene) => ({ prefixes: [APP], ...newest(scene) })),
  call('keys.deletions', { key: OLD }),
  stream('keys.export', { scope, format: 'jsonl' }),
  live('keys.follow', ({ store }) => ({
    spans: [
      { from: ITEMS, until: prefixEnd(ITEMS), limit: store.items },
      { from: LARGE, until: prefixEnd(LARGE), limit: 10 },
    ],
  })),
  call('keys.get', { key: bytes('/app/instances/0') }),
  call('keys.hasV2', {}),
  call('keys.history', { key: OLD, limit: 10 }),
  stream('keys.importCheck', upload),
  { name: 'keys.level', run: listLevels },
  call('keys.list', ({ store }) => ({ prefix: ALL, limit: store.items })),
  call('keys.previews', { keys: [CONFIG, bytes('/large/0'), bytes('/many/9/9')] }),
  stream('keys.scan', ({ store }) => ({
    prefix: ALL,
    detail: 'values' as const,
    limit: store.items,
  })),
  stream('keys.search', { prefix: ALL, mode: 'contains', text: 'config' }),
  stream('keys.sort', { prefix: ALL, mode: 'contains', order: { by: 'size', isDescending: true } }),
  call('keys.deleted', { prefix: APP }),
  call('keys.undoCheck', operation),
  call('kubernetesStore.find', {}),
  stream('kubernetesStore.inventory', { store: '/registry/' }),
  stream('kubernetesStore.manifests', { scope: { kind: 'objects', namespace: 'shop' } }),
  call('leases.choices', {}),
  stream('leases.count', {}, first),
  call('leases.ended', { id: LEASE }),
  stream('leases.follow', { read: 'seen' }, first),
  call('leases.history', { id: LEASE }),
  call('leases.keys', { id: LEASE }),
  stream('leases.list', { prefix: APP }),
  stream('leases.locks', {}, ({ isLoading }) => !isLoading),
  call('leases.look', afterListingLeases({ ids: [LEASE] })),
  call('leases.ofDeletions', (scene) => ({
    deletions: [{ key: bytes('/app/gone'), ...newest(scene) }],
  })),
  stream('leases.orphans', {}),
  stream(
    'leases.search',
    afterListingLeases({ words: [APP] }),
    (one) => one.searched === one.total,
  ),
  call('leases.ttl', { id: LEASE }),
  call('members.list', {}),
  live('raft.follow', {}),
  call('storage.compactionEffect', newest),
  live('storage.follow', {}),
  call('storage.hashes', {}),
  call('storage.keyCount', {}),
  call('storage.reclaimPlan', {}),
  call('storage.samples', { afterMs: 0 }),
  stream('storage.sampleWrites', { durationMs: 500 }),
  stream('storage.scanUsage', { prefix: ALL }),
  stream('storage.snapshot', {}),
  call('storage.timeline', {}),
  call('storage.usage', { prefix: ALL, order: 'bytes', limit: 10 }),
  call('storage.usagePlan', { prefix: ALL }),
  call('users.current', {}),
  call('users.table', {}),
  call('watch.evidence', (scene) => ({ ...below(LARGE), ...newest(scene) })),
  live('watch.open', below(LARGE), ({ kind }) => kind === 'opened'),
  call('watch.requestProgress', below(LARGE)),
];
