import type { MemberEvents } from '../metrics/member-events.ts';
import type { MetricsText } from '../metrics/text.ts';

const COUNTERS: Readonly<Record<keyof MemberEvents, readonly [name: string, help: string]>> = {
  slowApplies: ['server_slow_apply', 'Batches of entries that took more than 100 ms to apply.'],
  lateHeartbeats: [
    'server_heartbeat_send_failures',
    'Heartbeats sent more than one interval late.',
  ],
  slowReadIndexes: ['server_slow_read_indexes', 'Read index requests without a timely response.'],
  failedReadIndexes: ['server_read_indexes_failed', 'Read index requests that failed.'],
  compactedKeys: ['debugging_mvcc_db_compaction_keys', 'Key versions removed by compaction.'],
  leasesGranted: ['debugging_lease_granted', 'Leases granted.'],
  leasesRevoked: ['debugging_lease_revoked', 'Leases revoked, including expired ones.'],
  leasesRenewed: ['debugging_lease_renewed', 'Lease renewals handled as the leader.'],
  leasesExpired: ['debugging_server_lease_expired', 'Expired leases revoked as the leader.'],
};

export function addEventMetrics(text: MetricsText, events: MemberEvents): void {
  for (const [event, [name, help]] of Object.entries(COUNTERS)) {
    text.add(`etcd_${name}_total`, 'counter', help, events[event as keyof MemberEvents]);
  }
}
