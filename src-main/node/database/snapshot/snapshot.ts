import type { FileHandle } from 'node:fs/promises';
import { crc32c } from '#base/crc32c.ts';
import { etcdKeyRow } from '../../bolt/etcd-rows.ts';
import { etcdBuckets } from '../../bolt/etcd-schema.ts';
import type { KvHash } from '../../bolt/hash.ts';
import { type BoltRow, writeBoltFile } from '../../bolt/writer.ts';
import { nodeError } from '../../errors.ts';
import {
  encodeApplied,
  encodeCompaction,
  META_APPLIED,
  META_COMPACTION,
} from '../../storage/schema/meta.ts';
import { idKey } from '../../storage/schema/numbers.ts';
import { encodeLease } from '../../storage/schema/small-tables.ts';
import type { Row } from '../../storage/types.ts';
import { idOf, numberOf } from '../columns.ts';
import type { Connections } from '../connections.ts';
import { type Head, readHead } from '../head.ts';
import { LoadedRows } from '../load/loaded-rows.ts';
import { readPage } from '../log/log-pages.ts';
import type { Session } from '../session.ts';
import type { Settings } from '../settings.ts';
import { readEvents } from '../sharded/event-log.ts';
import type { Shards } from '../sharded/shards.ts';
import { HOLD_HISTORY, RELEASE_HISTORY } from '../sharded/upkeep.ts';
import { type History, hashedRows, historyRows } from './snapshot-rows.ts';

const schedule = (task: () => void) => void setImmediate(task);

export interface SnapshotDeps {
  connections: Connections;
  shards: Shards | undefined;
  settings: Settings;
}

/**
 * Runs `work` on the database as it was at one commit, without an idle timeout. `first` reads the tables that have no
 * history: with shards, only it runs in the snapshot, and `work` reads keys and events up to that snapshot's revision.
 */
function atOneMoment<S, T>(
  { connections, shards }: SnapshotDeps,
  first: (session: Session, head: Head) => Promise<S>,
  work: (history: History, head: Head, found: S) => Promise<T>,
): Promise<T> {
  return connections.session(async (session) => {
    const run = (text: string) => session.run({ text });
    const begin = async (level: string) => {
      await run(`BEGIN ISOLATION LEVEL ${level} READ ONLY`);
      await run('SET LOCAL idle_in_transaction_session_timeout = 0');
    };
    if (shards !== undefined) await session.run(HOLD_HISTORY);
    await begin('REPEATABLE READ');
    const head = await readHead(session);
    const found = await first(session, head);
    if (shards !== undefined) {
      await run('COMMIT');
      await shards.waitFor(session, head);
      // An old snapshot on a worker would miss a shard that has moved there since.
      await begin('READ COMMITTED');
    }
    const page = (from: number) =>
      shards === undefined ? readPage(session, from) : readEvents(session, head, from);
    const result = await work({ session, page }, head, found);
    await run('COMMIT');
    if (shards !== undefined) await session.run(RELEASE_HISTORY);
    return result;
  });
}

/** Writes all keys, history, leases and users as an etcd database, from which a Raft cluster can be restored. */
export function writeSnapshot(
  deps: SnapshotDeps,
  file: FileHandle,
  signal: AbortSignal,
): Promise<number> {
  const first = (session: Session, head: Head) => smallTables(session, head, deps.settings);
  return atOneMoment(deps, first, (history, head, small) => {
    const keys = etcdRows(historyRows(history, head.compacted), signal);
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
  settings.copyTo(rows);
  const applied = { index: sequence, term: 1, revision, keyCount: 0 };
  rows.learn('meta', META_APPLIED, encodeApplied(applied));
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
export function hashHistory(deps: SnapshotDeps, asked: number): Promise<KvHash> {
  const nothing = async () => {};
  return atOneMoment(deps, nothing, async (history, { revision, compacted }) => {
    if (asked > 0 && asked < compacted) throw nodeError('Compacted');
    if (asked > revision) throw nodeError('FutureRev');
    const hashRevision = asked === 0 ? revision : asked;
    let hash = crc32c(Buffer.from('key'));
    for await (const row of hashedRows(history, compacted, hashRevision)) {
      const { key, value } = etcdKeyRow(row);
      hash = crc32c(value, crc32c(key, hash));
    }
    return { hash, hashRevision, compactRevision: Math.max(compacted, 0), revision };
  });
}
