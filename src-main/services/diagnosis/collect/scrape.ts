/** Reduces a member's /metrics to the values that the rules and the plots use. */
import type { Metrics } from '../../shared/prometheus-text.ts';
import type { DiskDurations, Durations, Scrape } from '../rules/observations.ts';
import { DISK_LIMITS_MS } from '../rules/slow-disk.ts';

const MS_PER_SECOND = 1_000;
const MVCC = 'etcd_debugging_mvcc';
const ROUND_TRIP = 'etcd_network_peer_round_trip_time_seconds';
/** etcd sends a snapshot in messages of this size. */
const SNAPSHOT_CHUNK_BYTES = 32 * 1024;

/** `ownReads` is the number of reads that the diagnosis itself has sent to the member. */
export function toScrape(metrics: Metrics, atMs: number, ownReads: number): Scrape {
  const value = (name: string) => metrics.value(name);
  const unixMs = (name: string) => (value(name) || Number.NaN) * MS_PER_SECOND || null;
  const started = metrics.by('grpc_server_started_total', 'grpc_method');
  const codes = metrics.by('grpc_server_handled_total', 'grpc_code');
  const handled = value('grpc_server_handled_total');
  const ranges = (started.get('Range') ?? 0) + (started.get('RangeStream') ?? 0);
  const snapshotChunks = metrics.by('grpc_server_msg_sent_total', 'grpc_method').get('Snapshot');
  const quotaBytes = Math.max(0, value('etcd_server_quota_backend_bytes') ?? 0) || null;
  const granted = value('etcd_debugging_lease_granted_total');
  const peers = [...metrics.by('etcd_network_active_peers', 'Remote')];
  const [open, limit] = [value('process_open_fds'), value('process_max_fds')];
  const finished = metrics.by('grpc_server_handled_total', 'grpc_method');
  // etcd reports an error of its disk with this code.
  const failed = metrics.by('grpc_server_handled_total', 'grpc_method', 'grpc_code="Unknown"');
  const byPeer = (name: string, label: string) =>
    Object.fromEntries(metrics.by(`etcd_network_${name}`, label));
  return {
    atMs,
    processStartUnixMs: unixMs('process_start_time_seconds'),
    isRaftdeckNode: metrics.by('raftdeck_version', 'version').size > 0,
    hasLeader: value('etcd_server_has_leader') !== 0,
    state: stateIn(metrics, quotaBytes),
    quotaBytes,
    walSyncs: diskDurations(metrics, 'wal_fsync', DISK_LIMITS_MS.walSyncs),
    commits: diskDurations(metrics, 'backend_commit', DISK_LIMITS_MS.commits),
    roundTrips: roundTripsIn(metrics),
    connectedPeers: peers.flatMap(([id, active]) => (active > 0 ? id : [])),
    peerBytes: byPeer('peer_received_bytes_total', 'From'),
    peerSentBytes: byPeer('peer_sent_bytes_total', 'To'),
    disconnections: byPeer('disconnected_peers_total', 'Remote'),
    descriptors: open === null || limit === null ? null : { open, limit },
    isDefragmenting: value('etcd_disk_defrag_inflight') === 1,
    failedDefragmentations: failed.get('Defragment') ?? 0,
    downloads: (started.get('Snapshot') ?? 0) - (finished.get('Snapshot') ?? 0),
    authRevision: value('etcd_debugging_auth_revision'),
    leaderChanges: value('etcd_server_leader_changes_seen_total'),
    compactRevision: value(`${MVCC}_compact_revision`),
    compactions: value(`${MVCC}_db_compaction_total_duration_milliseconds_count`),
    lastCompactionUnixMs: unixMs(`${MVCC}_db_compaction_last`),
    keys: value(`${MVCC}_keys_total`),
    watchers: value(`${MVCC}_watcher_total`),
    slowWatchers: value(`${MVCC}_slow_watcher_total`),
    leases: granted && granted - (value('etcd_debugging_lease_revoked_total') ?? 0),
    requests: value('grpc_server_started_total'),
    // A client ends its streams by cancelling them.
    errors: handled && handled - (codes.get('OK') ?? 0) - (codes.get('Canceled') ?? 0),
    ranges: started.size === 0 ? null : ranges - ownReads,
    sentBytes: value('etcd_network_client_grpc_sent_bytes_total'),
    receivedBytes: value('etcd_network_client_grpc_received_bytes_total'),
    snapshotBytes: (snapshotChunks ?? 0) * SNAPSHOT_CHUNK_BYTES,
    watchEvents: value(`${MVCC}_events_total`) ?? 0,
    puts: value('etcd_mvcc_put_total') ?? 0,
    putBytes: value(`${MVCC}_total_put_size_in_bytes`) ?? 0,
  };
}

function stateIn(metrics: Metrics, quotaBytes: number | null): Scrape['state'] {
  const [version] = metrics.by('etcd_server_version', 'server_version').keys();
  const revision = metrics.value(`${MVCC}_current_revision`);
  const dbSizeBytes = metrics.value('etcd_mvcc_db_total_size_in_bytes');
  const dbSizeInUseBytes = metrics.value('etcd_mvcc_db_total_size_in_use_in_bytes');
  if (!version || revision === null || dbSizeBytes === null || dbSizeInUseBytes === null) {
    return null;
  }
  return { version, revision, dbSizeBytes, dbSizeInUseBytes, quotaBytes };
}

function diskDurations(metrics: Metrics, operation: string, limitMs: number): DiskDurations | null {
  const name = `etcd_disk_${operation}_duration_seconds`;
  const count = metrics.value(`${name}_count`);
  if (count === null) return null;
  // The buckets are cumulative, and each bound is twice the previous one.
  const fast = [...metrics.by(`${name}_bucket`, 'le')].flatMap(([seconds, total]) =>
    Number(seconds) * MS_PER_SECOND <= limitMs ? total : [],
  );
  const totalMs = (metrics.value(`${name}_sum`) ?? 0) * MS_PER_SECOND;
  return { count, totalMs, slowCount: count - Math.max(0, ...fast) };
}

function roundTripsIn(metrics: Metrics): Record<string, Durations> {
  const sums = metrics.by(`${ROUND_TRIP}_sum`, 'To');
  const counts = [...metrics.by(`${ROUND_TRIP}_count`, 'To')];
  return Object.fromEntries(
    counts.map(([id, count]) => [id, { count, totalMs: (sums.get(id) ?? 0) * MS_PER_SECOND }]),
  );
}
