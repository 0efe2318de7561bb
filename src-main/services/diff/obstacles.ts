/** Finds what a copy to etcd cannot carry over. */
import { compareBytes, startsWith } from '#base/bytes.ts';
import type { ObstacleKind, Obstacles } from '#contract/diff/obstacles.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { ZooKeeperAcl } from '#contract/keys/metadata.ts';
import type { KeyStore, StoreEntry } from '#remote/stores/key-store.ts';
import { scopeTest } from '../keys/bulk/bulk-plan.ts';
import { listedRange } from '../keys/key-list.ts';
import { nameOf } from '../keys/key-lookup.ts';
import { coveringPrefix, READ_KEYS } from '../keys/store-keys.ts';

const MAX_SAMPLE = 20;
/** The default of etcd's --max-request-bytes, less the framing of a transaction. */
const MAX_REQUEST_BYTES = 1.5 * 1024 * 1024 - 256;
/** ZooKeeper does not record that a node is sequential, but appends a counter of ten digits to its name. */
const SEQUENCE = /[01]\d{9}$/;

/** Reads every key of the scope, and yields the totals so far after each chunk. */
export async function* findObstacles(
  store: KeyStore,
  scope: BulkScope,
  signal: AbortSignal,
): AsyncGenerator<Obstacles, undefined> {
  const { keys, hidden } = await listScope(store, scope, signal);
  const found: Obstacles['found'] = {};
  const add = (kind: ObstacleKind, key: Buffer): void => {
    const { count = 0, sample = [] } = found[kind] ?? {};
    found[kind] = { count: count + 1, sample: count < MAX_SAMPLE ? [...sample, key] : sample };
  };
  for (const name of hidden) add('unreadable', Buffer.from(name, 'latin1'));
  const total = keys.length;
  for (let looked = 0; looked < total; looked += READ_KEYS) {
    yield { looked, total, found: { ...found }, isDone: false };
    const some = keys.slice(looked, looked + READ_KEYS);
    for (const [i, entry] of (await store.read(some, { signal, withAcl: true })).entries()) {
      const key = some[i] as Buffer;
      if (entry === 'denied' && !hidden.has(nameOf(key))) add('unreadable', key);
      if (typeof entry !== 'string') for (const kind of obstaclesOf(key, entry)) add(kind, key);
    }
  }
  yield { looked: total, total, found, isDone: true };
}

/** Returns the keys of a scope in order, and the names of the subtrees that cannot be listed. */
async function listScope(
  store: KeyStore,
  scope: BulkScope,
  signal: AbortSignal,
): Promise<{ keys: Buffer[]; hidden: Set<string> }> {
  const covers = scopeTest(scope);
  const names = new Set(scope.kind === 'prefix' ? [] : scope.keys.map(nameOf));
  const hidden = new Set<string>();
  const ranges = scope.kind === 'keys' ? [] : scope.kind === 'prefix' ? [scope] : scope.ranges;
  for (const { key, end } of ranges.map(listedRange)) {
    for await (const batch of store.list(Buffer.from(coveringPrefix(key, end), 'latin1'), signal)) {
      for (const one of batch.keys) if (covers(one)) names.add(nameOf(one));
      for (const one of batch.unreadable) {
        if (covers(one) || startsWith(key, one)) hidden.add(nameOf(one));
      }
    }
  }
  return { keys: [...names].map((name) => Buffer.from(name, 'latin1')).sort(compareBytes), hidden };
}

function* obstaclesOf(key: Buffer, { value, metadata }: StoreEntry): Generator<ObstacleKind> {
  // The transaction names the key in its condition, its write and its read on failure.
  if (3 * key.length + value.length > MAX_REQUEST_BYTES) yield 'oversized';
  if (metadata.store === 'zookeeper') {
    if (metadata.ephemeralOwner !== null) yield 'ephemeral';
    if (SEQUENCE.test(nameOf(key))) yield 'sequential';
    if (!metadata.acl?.some(isOpenToAll)) yield 'acl';
  } else if (metadata.store === 'consul') {
    if (metadata.session !== null) yield 'session';
    if (metadata.flags !== '0') yield 'flags';
  }
}

function isOpenToAll({ scheme, permissions }: ZooKeeperAcl): boolean {
  return scheme === 'world' && permissions === 'cdrwa';
}
