import type { DatabaseMetrics, WorkerSize } from '../metrics/database-stats.ts';
import type { MetricsText, Sample } from '../metrics/text.ts';

/** Adds the metrics of a database-backed node, which have no etcd equivalent. */
export function addDatabaseMetrics(text: MetricsText, database: DatabaseMetrics): void {
  const { stats, isUp, connections, tables, oldestRevision } = database;
  const add = (name: string, type: 'gauge' | 'counter', help: string, value: number) =>
    text.add(`raftdeck_database_${name}`, type, help, value);
  add('up', 'gauge', 'Whether the database is responding to this node.', Number(isUp));
  add('changes_total', 'counter', 'Keys put or deleted by commits of this node.', stats.changes);
  add(
    'lost_races_total',
    'counter',
    'Commits retried because of a conflict with another node.',
    stats.lostRaces,
  );
  const times = (name: string, help: string, of: typeof stats.commits) =>
    text.addTimes(`raftdeck_database_${name}_duration_seconds`, help, [[{}, of]]);
  times('commit', 'Commit latency of this node, from the first statement.', stats.commits);
  times('commit_wait', 'Time that commits waited for other nodes.', stats.lockWaits);

  const { busy, idle, waiting } = connections;
  text.addAll('raftdeck_database_connections', 'gauge', 'Open connections to the database.', [
    [{ state: 'busy' }, busy],
    [{ state: 'idle' }, idle],
  ]);
  add('connection_waits', 'gauge', 'Statements waiting for a connection.', waiting);
  const each = (name: string, help: string, of: 'bytes' | 'rows' | 'deadRows') =>
    text.addAll(
      `raftdeck_database_table_${name}`,
      'gauge',
      help,
      tables.flatMap((table): Sample[] => {
        const value = table[of];
        return value === null ? [] : [[{ table: table.name }, value]];
      }),
    );
  each('bytes', 'Size of a table with its indexes.', 'bytes');
  each('rows', 'Estimated live rows in a table.', 'rows');
  each('dead_rows', 'Estimated dead rows in a table, awaiting vacuum.', 'deadRows');
  add('oldest_revision', 'gauge', 'Oldest revision that is still stored.', oldestRevision);
  if (database.workers.length > 0) addWorkers(text, database.workers);
}

function addWorkers(text: MetricsText, workers: readonly WorkerSize[]): void {
  const each = (name: string, help: string, of: Exclude<keyof WorkerSize, 'address'>) =>
    text.addAll(
      `raftdeck_database_worker_${name}`,
      'gauge',
      help,
      workers.flatMap(({ address, [of]: value }): Sample[] => {
        // A label cannot hold these characters unescaped, and no host name has them.
        const worker = address.replace(/["\\\n{}]/g, '?');
        return value === null ? [] : [[{ worker }, Number(value)]];
      }),
    );
  each('up', 'Whether the coordinator can query a worker.', 'isUp');
  each('shards', 'Shards on a worker, of all tables.', 'shards');
  each('keys', 'Estimated keys on a worker.', 'keys');
  each('bytes', "Size of a worker's shards with their indexes.", 'bytes');
}
