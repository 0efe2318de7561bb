/** Reads the metrics of a node that runs on a database. The counters start at 0 with each process. */
import type { DatabaseTable, DatabaseWork, DatabaseWorker } from '#contract/database/database.ts';
import type { Metrics } from '../shared/prometheus-text.ts';

const MS_PER_S = 1_000;
const PREFIX = 'raftdeck_database';

export interface NodeCounts {
  startedAtS: number;
  work: DatabaseWork;
  connections: { busy: number; idle: number; waiting: number };
  tables: DatabaseTable[];
  workers: DatabaseWorker[];
  oldestRevision: number | null;
}

/** Returns null if the metrics are not from a node on a database. */
export function countsOf(metrics: Metrics | null): NodeCounts | null {
  if (metrics?.value(`${PREFIX}_up`) == null) return null;
  const value = (name: string) => metrics.value(`${PREFIX}_${name}`) ?? 0;
  const open = metrics.by(`${PREFIX}_connections`, 'state');
  const of = (name: string) => metrics.by(`${PREFIX}_table_${name}`, 'table');
  const [rows, deadRows] = [of('rows'), of('dead_rows')];
  const tables = [...of('bytes')].map(([name, bytes]) => ({
    name,
    bytes,
    rows: rows.get(name) ?? null,
    deadRows: deadRows.get(name) ?? 0,
  }));
  return {
    startedAtS: metrics.value('process_start_time_seconds') ?? 0,
    work: {
      commits: value('commit_duration_seconds_count'),
      changes: value('changes_total'),
      lostRaces: value('lost_races_total'),
      commitMs: value('commit_duration_seconds_sum') * MS_PER_S,
      waitMs: value('commit_wait_duration_seconds_sum') * MS_PER_S,
    },
    connections: {
      busy: open.get('busy') ?? 0,
      idle: open.get('idle') ?? 0,
      waiting: value('connection_waits'),
    },
    tables: tables.sort((a, b) => b.bytes - a.bytes),
    workers: workersOf(metrics),
    oldestRevision: metrics.value(`${PREFIX}_oldest_revision`),
  };
}

function workersOf(metrics: Metrics): DatabaseWorker[] {
  const of = (name: string) => metrics.by(`${PREFIX}_worker_${name}`, 'worker');
  const [shards, keys, bytes] = [of('shards'), of('keys'), of('bytes')];
  return [...of('up')].map(([address, up]) => ({
    address,
    isUp: up === 1,
    shards: shards.get(address) ?? 0,
    keys: keys.get(address) ?? null,
    bytes: bytes.get(address) ?? null,
  }));
}

/** Returns the work done between two readings. A restart resets the counters. */
export function workSince(before: NodeCounts, { startedAtS, work }: NodeCounts): DatabaseWork {
  if (startedAtS !== before.startedAtS) return work;
  return {
    commits: work.commits - before.work.commits,
    changes: work.changes - before.work.changes,
    lostRaces: work.lostRaces - before.work.lostRaces,
    commitMs: work.commitMs - before.work.commitMs,
    waitMs: work.waitMs - before.work.waitMs,
  };
}
