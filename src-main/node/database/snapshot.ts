import type { FileHandle } from 'node:fs/promises';
import { crc32c } from '../../base/crc32c.ts';
import { etcdKeyRow } from '../bolt/etcd-rows.ts';
import { etcdBuckets } from '../bolt/etcd-schema.ts';
import type { KvHash } from '../bolt/hash.ts';
import { type BoltRow, writeBoltFile } from '../bolt/writer.ts';
import { nodeError } from '../errors.ts';
import {
  encodeApplied,
  encodeCompaction,
  META_APPLIED,
  META_COMPACTION,
} from '../storage/schema/meta.ts';
import { idKey } from '../storage/schema/numbers.ts';
import { encodeLease } from '../storage/schema/small-tables.ts';
import type { Row } from '../storage/types.ts';
import { idOf, numberOf } from './columns.ts';
import type { Connections } from './connections.ts';
import type { Head } from './head.ts';
import { LoadedRows } from './loaded-rows.ts';
import { LoadedState } from './loading.ts';
import type { Session } from './session.ts';
import type { Settings } from './settings.ts';
import { hashedRows, historyRows } from './snapshot-rows.ts';

const schedule = (task: () => void) => void setImmediate(task);

/** Runs `work` on one snapshot of the database, without an idle timeout. */
function atOneMoment<T>(
  connections: Connections,
  work: (session: Session, head: Head) => Promise<T>,
): Promise<T> {
  return connections.session(async (session) => {
    await session.run({ text: 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY' });
    await session.run({ text: 'SET LOCAL idle_in_transaction_session_timeout = 0' });
    const result = await work(session, await new LoadedState().load(session));
    await session.run({ text: 'COMMIT' });
    return result;
  });
}

/** Writes all keys, history, leases and users as an etcd database, from which a Raft cluster can be restored. */
export function writeSnapshot(
  connections: Connections,
  settings: Settings,
  file: FileHandle,
  signal: AbortSignal,
): Promise<number> {
  return atOneMoment(connections, async (session, head) => {
    const small = await smallTables(session, head, settings);
    const keys = etcdRows(historyRows(session, head.compacted), signal);
    const buckets = etcdBuckets({ ...tablesOf(small), end: () => {} }, schedule, signal);
    return writeBoltFile(
      file,
      buckets.map((bucket) => (bucket.name === 'key' ? { name: 'key', rows: keys } : bucket)),
    );
  });
}

const tablesOf = (rows: LoadedRows) => ({
  get: rows.get.bind(rows),
  range: rows.range.bind(rows),
});

async function* etcdRows(
  rows: AsyncIterable<Row>,
  signal: AbortSignal,
): AsyncGenerator<BoltRow, undefined> {
  for await (const row of rows) {
    signal.throwIfAborted();
    yield etcdKeyRow(row);
  }
  return undefined;
}

/** Loads every table except the keys. */
async function smallTables(
  session: Session,
  { sequence, revision, compacted, settings: changed }: Head,
  settings: Settings,
): Promise<LoadedRows> {
  while (!settings.includes(changed)) await settings.refresh(session);
  const rows = new LoadedRows();
  const { users } = settings.copyTo(rows);
  const applied = { index: sequence, term: 1, revision, keyCount: 0 };
  rows.learn('meta', META_APPLIED, encodeApplied(applied, users.isUsed));
  if (compacted > 0) {
    const done = { scheduled: compacted, finished: compacted, running: 0 };
    const row = encodeCompaction({ ...done, cursorMain: 0, cursorSub: 0 });
    rows.learn('meta', META_COMPACTION, row);
  }
  for (const [id, ttl] of await session.run({ text: 'SELECT id, ttl FROM lease' })) {
    const lease = { id: idOf(id), ttl: numberOf(ttl), remainingTtl: 0 };
    rows.learn('leases', idKey(lease.id), encodeLease(lease));
  }
  return rows;
}

/** Returns etcd's HashKV up to a revision (0 for the current one). It is equal wherever the history is equal. */
export function hashHistory(connections: Connections, asked: number): Promise<KvHash> {
  return atOneMoment(connections, async (session, { revision, compacted }) => {
    if (asked > 0 && asked < compacted) throw nodeError('Compacted');
    if (asked > revision) throw nodeError('FutureRev');
    const hashRevision = asked === 0 ? revision : asked;
    let hash = crc32c(Buffer.from('key'));
    for await (const row of hashedRows(session, compacted, hashRevision)) {
      const { key, value } = etcdKeyRow(row);
      hash = crc32c(value, crc32c(key, hash));
    }
    return { hash, hashRevision, compactRevision: Math.max(compacted, 0), revision };
  });
}
