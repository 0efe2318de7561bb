/** Finds what a copy to etcd cannot carry over. */
import { compareBytes, nameOf, startsWith } from '#base/bytes.ts';
import type { ObstacleKind, Obstacles } from '#contract/compare/obstacles.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyMetadata, ZooKeeperAcl } from '#contract/keys/metadata.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { KeyStore, ReadOptions } from '#remote/stores/key-store.ts';
import { scopeTest } from '../keys/bulk/bulk-plan.ts';
import { listedRange } from '../keys/key-list.ts';
import { KeyLookup } from '../keys/key-lookup.ts';
import { scanPages } from '../keys/paged-scan.ts';
import { coveringPrefix, READ_KEYS } from '../keys/store-keys.ts';

const MAX_SAMPLE = 20;
/** The default of etcd's --max-request-bytes, less the framing of a transaction. */
const MAX_REQUEST_BYTES = 1.5 * 1024 * 1024 - 256;
/** ZooKeeper does not record that a node is sequential, but appends a counter of ten digits to its name. */
const SEQUENCE = /[01]\d{9}$/;

interface Entry {
  value: Buffer;
  metadata?: KeyMetadata;
}

interface Source extends Pick<KeyStore, 'list'> {
  read(keys: readonly Buffer[], options: ReadOptions): Promise<(Entry | 'missing' | 'denied')[]>;
}

/** A key of etcd can only be too large or unreadable. */
export function etcdSource(etcd: EtcdConnection): Source {
  const lookup = new KeyLookup(etcd, { keysOnly: false });
  const read: Source['read'] = async (keys, options) => {
    try {
      const rows = await lookup.find(keys, 0, { signal: options.signal });
      return rows.map((row) => row ?? 'missing');
    } catch (error) {
      if (!(error instanceof RemoteError && error.code === 'PermissionDenied')) throw error;
      if (keys.length === 1) return ['denied'];
      // etcd does not name the key that it has denied.
      return (await Promise.all(keys.map((key) => read([key], options)))).flat();
    }
  };
  return {
    async *list(prefix, signal) {
      const options = { prefix, keysOnly: true, revision: 0, mayMix: true };
      for await (const { rows } of scanPages(etcd, options, signal)) {
        yield { keys: rows.map(({ key }) => key), unreadable: [] };
      }
    },
    read,
  };
}

/** Reads every key of the scope, and yields the totals so far after each chunk. */
export async function* findObstacles(
  store: Source,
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
  for (let checked = 0; checked < total; checked += READ_KEYS) {
    yield { scanned: checked, total, found: { ...found }, isDone: false };
    const some = keys.slice(checked, checked + READ_KEYS);
    for (const [i, entry] of (await store.read(some, { signal, withAcl: true })).entries()) {
      const key = some[i] as Buffer;
      if (entry === 'denied' && !hidden.has(nameOf(key))) add('unreadable', key);
      if (typeof entry !== 'string') for (const kind of obstaclesOf(key, entry)) add(kind, key);
    }
  }
  yield { scanned: total, total, found, isDone: true };
}

/** Returns the keys of a scope in order, and the names of the subtrees that cannot be listed. */
async function listScope(
  store: Source,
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

function* obstaclesOf(key: Buffer, { value, metadata }: Entry): Generator<ObstacleKind> {
  // The transaction names the key in its condition, its write and its read on failure.
  if (3 * key.length + value.length > MAX_REQUEST_BYTES) yield 'oversized';
  if (metadata?.store === 'zookeeper') {
    if (metadata.ephemeralOwner !== null) yield 'ephemeral';
    if (SEQUENCE.test(nameOf(key))) yield 'sequential';
    if (!metadata.acl?.some(isOpenToAll)) yield 'acl';
  } else if (metadata?.store === 'consul') {
    if (metadata.session !== null) yield 'session';
    if (metadata.flags !== '0') yield 'flags';
  }
}

function isOpenToAll({ scheme, permissions }: ZooKeeperAcl): boolean {
  return scheme === 'world' && permissions === 'cdrwa';
}
