import { expect, test } from 'vitest';
import { CommitStats } from '../metrics/database-stats.ts';
import { MetricsText } from '../metrics/text.ts';
import { addDatabaseMetrics } from './database-metrics.ts';

test('exports the commit, connection, table and worker metrics of the database', () => {
  const figures = new CommitStats();
  figures.commits.observe(3);
  figures.lockWaits.observe(1);
  figures.changes = 20;
  const text = new MetricsText();
  addDatabaseMetrics(text, {
    stats: figures,
    isUp: true,
    oldestRevision: 7,
    connections: { busy: 1, idle: 2, waiting: 0 },
    tables: [{ name: 'live', bytes: 8_192, rows: 12, deadRows: 5 }],
    workers: [{ address: 'w1:5432', isUp: false, shards: 3, keys: null, bytes: 100 }],
  });
  const lines = text.toString().trimEnd().split('\n');
  const figuresOf = lines.filter((line) => !/^#|_bucket/.test(line));
  expect(figuresOf.map((line) => line.replace('raftdeck_database_', ''))).toEqual([
    'up 1',
    'changes_total 20',
    'lost_races_total 0',
    'commit_duration_seconds_sum 0.003',
    'commit_duration_seconds_count 1',
    'commit_wait_duration_seconds_sum 0.001',
    'commit_wait_duration_seconds_count 1',
    'connections{state="busy"} 1',
    'connections{state="idle"} 2',
    'connection_waits 0',
    'table_bytes{table="live"} 8192',
    'table_rows{table="live"} 12',
    'table_dead_rows{table="live"} 5',
    'oldest_revision 7',
    'worker_up{worker="w1:5432"} 0',
    'worker_shards{worker="w1:5432"} 3',
    'worker_bytes{worker="w1:5432"} 100',
  ]);
  expect(lines.filter((line) => line.startsWith('# HELP '))).toHaveLength(15);
});
