import { expect, test } from 'vitest';
import { Metrics } from '../shared/prometheus-text.ts';
import { countsOf, workSince } from './node-counts.ts';

const text = (startedAtS: number, commits: number, changes: number) => `
process_start_time_seconds ${startedAtS}
raftdeck_database_up 1
raftdeck_database_changes_total ${changes}
raftdeck_database_lost_races_total 1
raftdeck_database_commit_duration_seconds_sum ${commits * 0.004}
raftdeck_database_commit_duration_seconds_count ${commits}
raftdeck_database_commit_wait_duration_seconds_sum ${commits * 0.001}
raftdeck_database_connections{state="busy"} 2
raftdeck_database_connections{state="idle"} 3
raftdeck_database_connection_waits 0
raftdeck_database_table_bytes{table="live"} 8192
raftdeck_database_table_bytes{table="past"} 16384
raftdeck_database_table_rows{table="live"} 12
raftdeck_database_table_dead_rows{table="live"} 5
raftdeck_database_oldest_revision 40
raftdeck_database_worker_up{worker="[::1]:5433"} 0
raftdeck_database_worker_shards{worker="[::1]:5433"} 48
raftdeck_database_worker_bytes{worker="[::1]:5433"} 4096
`;

function counts(...of: Parameters<typeof text>) {
  const found = countsOf(new Metrics(text(...of)));
  if (found === null) throw new Error('no counts');
  return found;
}

test('countsOf parses the database metrics of a node, and returns null if it has none', () => {
  expect(counts(100, 10, 30)).toMatchObject({
    connections: { busy: 2, idle: 3, waiting: 0 },
    tables: [
      { name: 'past', bytes: 16_384, rows: null, deadRows: 0 },
      { name: 'live', bytes: 8_192, rows: 12, deadRows: 5 },
    ],
    workers: [{ address: '[::1]:5433', isUp: false, shards: 48, keys: null, bytes: 4_096 }],
    oldestRevision: 40,
  });
  expect(countsOf(new Metrics('etcd_server_has_leader 1'))).toBeNull();
  expect(countsOf(null)).toBeNull();
});

test('workSince returns the counter deltas, also across a node restart', () => {
  const before = counts(100, 10, 30);
  expect(workSince(before, counts(100, 15, 50))).toEqual({
    commits: 5,
    changes: 20,
    lostRaces: 0,
    commitMs: expect.closeTo(20),
    waitMs: expect.closeTo(5),
  });
  // The node has now written more than it had before its restart.
  expect(workSince(before, counts(200, 12, 31))).toMatchObject({ commits: 12, changes: 31 });
});
