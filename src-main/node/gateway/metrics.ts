import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { GRPC_STATUS_NAMES } from '#base/grpc-status.ts';
import { minorOf } from '#base/version.ts';
import { reportedQuotaBytes } from '../alarm/quota.ts';
import type { Backend } from '../api/backend.ts';
import type { DatabaseMetrics } from '../metrics/database-stats.ts';
import type { LatencyHistogram } from '../metrics/latency-histogram.ts';
import type { NodeCounters } from '../metrics/node-counters.ts';
import type { SnapshotTimes } from '../metrics/snapshot-times.ts';
import { MetricsText, type Sample } from '../metrics/text.ts';
import type { PeerCount, PeerTraffic } from '../peer/traffic.ts';
import type { CallCounts, MethodCount } from '../rpc/call-counts.ts';
import { NODE_VERSION } from '../version.ts';
import { addDatabaseMetrics } from './database-metrics.ts';
import { addEventMetrics } from './event-metrics.ts';
import { addProcessMetrics } from './process-metrics.ts';
import { addSnapshotMetrics, addStreamMetrics } from './stream-metrics.ts';

/** The results of /health requests. */
export interface HealthCounters {
  success: number;
  failures: number;
}

export interface NodeMetrics {
  /** Leader changes since this node started. */
  leaderChanges: number;
  /** The effective value of --quota-backend-bytes. */
  quotaBytes: number;
  /** Requests waiting for their entry to be applied, and requests that have failed since startup. */
  proposals: { pending: number; failed: number };
  /** Keyed by member ID. */
  roundTrips: ReadonlyMap<bigint, LatencyHistogram>;
  /** Set only for a Raft member. It also knows of links that an injected fault has cut. */
  isPeerConnected?: ((id: bigint) => boolean) | undefined;
  /** Set only for a Raft member. */
  snapshotTimes?: SnapshotTimes | undefined;
  /** Set only for a database-backed node. */
  database?: DatabaseMetrics;
  counters: NodeCounters;
}

const TYPES = { unary: 'unary', serverStream: 'server_stream', bidi: 'bidi_stream' } as const;

/** Renders Prometheus text format 0.0.4. It uses etcd's metric names, so that etcd dashboards and alerts work. */
export function renderMetrics(
  backend: Backend,
  health: HealthCounters,
  node: NodeMetrics | undefined,
  { startTimeMs, isMinimal }: { startTimeMs: number; isMinimal: boolean },
): string {
  const text = new MetricsText(isMinimal);
  addServerMetrics(text, backend);
  text.add('etcd_server_health_success', 'counter', 'Successful health checks.', health.success);
  text.add('etcd_server_health_failures', 'counter', 'Failed health checks.', health.failures);
  addStateMetrics(text, backend);
  if (backend.events !== undefined) addEventMetrics(text, backend.events);
  if (node !== undefined) {
    addNodeMetrics(text, node);
    addPeerMetrics(text, node.counters.peers, node.roundTrips);
    addConnectionMetrics(text, node, backend.memberId);
    addCallMetrics(text, node.counters.calls);
    addCallTimes(text, node.counters);
    addStreamMetrics(text, node.counters.streams);
    if (node.snapshotTimes !== undefined) addSnapshotMetrics(text, node.snapshotTimes);
    if (node.database !== undefined) addDatabaseMetrics(text, node.database);
  }
  addProcessMetrics(text, startTimeMs);
  return text.toString();
}

function addServerMetrics(text: MetricsText, backend: Backend): void {
  const { leader, isLearner, commitIndex, appliedIndex } = backend.status();
  const gauge = (name: string, help: string, value: number) =>
    text.add(`etcd_server_${name}`, 'gauge', help, value);
  gauge('has_leader', 'Whether a leader exists.', Number(leader !== 0n));
  gauge('is_leader', 'Whether this member is the leader.', Number(leader === backend.memberId));
  gauge('is_learner', 'Whether this member is a learner.', Number(isLearner));
  gauge('proposals_committed_total', 'Index of the last committed entry.', commitIndex);
  gauge('proposals_applied_total', 'Index of the last applied entry.', appliedIndex);
  const one = (name: string, help: string, labels: Record<string, string>) =>
    text.addAll(name, 'gauge', help, [[labels, 1]]);
  one('etcd_server_id', 'Member id in hexadecimal.', { server_id: backend.memberId.toString(16) });
  one('etcd_server_version', 'Version of the API that is served.', {
    server_version: ETCD_RELEASE,
  });
  one('raftdeck_version', 'Version of the node.', { version: NODE_VERSION });
  // As in etcd, this appears only after the members have agreed on a version.
  const cluster = backend.state.clusterVersion();
  if (cluster === undefined) return;
  one('etcd_cluster_version', 'Version that all members support.', {
    cluster_version: minorOf(cluster),
  });
}

function addStateMetrics(text: MetricsText, backend: Backend): void {
  const { state } = backend;
  const { fileBytes, inUseBytes } = backend.size();
  const debugging = (name: string, help: string, value: number) =>
    text.add(`etcd_debugging_mvcc_${name}`, 'gauge', help, value);
  debugging('current_revision', 'Current revision.', state.revision);
  debugging('compact_revision', 'Last compacted revision.', state.compactRevision);
  debugging('watcher_total', 'Watchers.', state.hub.watcherCount);
  debugging('keys_total', 'Keys.', state.keyCount);
  debugging('slow_watcher_total', 'Watchers that are behind.', state.hub.slowWatcherCount);
  text.add(
    'etcd_debugging_auth_revision',
    'gauge',
    'Revision of users and roles.',
    state.users.revision,
  );
  for (const [name, count] of Object.entries(state.operations)) {
    text.add(`etcd_mvcc_${name}_total`, 'counter', `Operations of the kind "${name}".`, count);
  }
  const size = (name: string, help: string, value: number) =>
    text.add(`etcd_mvcc_db_total_size_${name}`, 'gauge', help, value);
  size('in_bytes', 'Bytes allocated in the database file.', fileBytes);
  size('in_use_in_bytes', 'Bytes in use in the database file.', inUseBytes);
}

function addNodeMetrics(text: MetricsText, node: NodeMetrics): void {
  const { leaderChanges, quotaBytes, proposals, counters } = node;
  const counter = (name: string, help: string, value: number) =>
    text.add(`etcd_server_${name}`, 'counter', help, value);
  counter('leader_changes_seen_total', 'Leader changes seen.', leaderChanges);
  counter('proposals_failed_total', 'Failed proposals.', proposals.failed);
  const gauge = (name: string, help: string, value: number) =>
    text.add(`etcd_server_${name}`, 'gauge', help, value);
  gauge('proposals_pending', 'Proposals waiting to be committed.', proposals.pending);
  gauge('quota_backend_bytes', 'Backend quota.', reportedQuotaBytes(quotaBytes));
  const disk = (name: string, help: string, times: LatencyHistogram) =>
    text.addTimes(`etcd_disk_${name}_duration_seconds`, help, [[{}, times]]);
  disk('wal_fsync', 'Syncs of the write-ahead log.', counters.walSync);
  disk('backend_commit', 'Commits of the state to the disk.', counters.stateCommit);
}

function addPeerMetrics(
  text: MetricsText,
  { members }: PeerTraffic,
  roundTrips: NodeMetrics['roundTrips'],
): void {
  const hex = (id: bigint) => id.toString(16);
  const each = (label: string, of: 'sentBytes' | 'receivedBytes' | 'lostFrames') =>
    [...members].map(([id, count]): Sample => [{ [label]: hex(id) }, count[of]]);
  const counter = (name: string, help: string, samples: Sample[]) =>
    text.addAll(`etcd_network_peer_${name}`, 'counter', help, samples);
  counter('sent_bytes_total', 'Bytes sent to members.', each('To', 'sentBytes'));
  counter('received_bytes_total', 'Bytes received from members.', each('From', 'receivedBytes'));
  counter('sent_failures_total', 'Failed sends to members.', each('To', 'lostFrames'));
  text.addTimes(
    'etcd_network_peer_round_trip_time_seconds',
    'Round-trip time to other members.',
    [...roundTrips].map(([id, times]) => [{ To: hex(id) }, times] as const),
  );
}

function addConnectionMetrics(text: MetricsText, node: NodeMetrics, self: bigint): void {
  const each = (of: (id: bigint, count: PeerCount) => number) =>
    [...node.counters.peers.members].map(
      ([id, count]): Sample => [
        { Local: self.toString(16), Remote: id.toString(16) },
        of(id, count),
      ],
    );
  text.addAll(
    'etcd_network_active_peers',
    'gauge',
    'Whether a member is connected.',
    each((id) => Number(node.isPeerConnected?.(id) === true)),
  );
  text.addAll(
    'etcd_network_disconnected_peers_total',
    'counter',
    'Lost connections to members.',
    each((_, { disconnects }) => disconnects),
  );
}

/** Omits the methods that were never called, to keep the text short. */
function addCallTimes(text: MetricsText, { calls, callTimes }: NodeCounters): void {
  const histograms = calls.methods.flatMap((count) => {
    const times = callTimes.get(count.method.path);
    return times === undefined || count.started === 0 ? [] : [[labelsOf(count), times] as const];
  });
  text.addTimes('grpc_server_handling_seconds', 'Duration of calls.', histograms);
}

function addCallMetrics(text: MetricsText, calls: CallCounts): void {
  const methods = calls.methods.filter(({ started }) => started > 0 || !text.isMinimal);
  const total = (of: (count: MethodCount) => number) =>
    methods.reduce((sum, count) => sum + of(count), 0);
  const bytes = (direction: string, value: number) =>
    text.add(
      `etcd_network_client_grpc_${direction}_bytes_total`,
      'counter',
      `Bytes of messages ${direction === 'sent' ? 'to' : 'from'} clients.`,
      value,
    );
  bytes(
    'received',
    total(({ receivedBytes }) => receivedBytes),
  );
  bytes(
    'sent',
    total(({ sentBytes }) => sentBytes),
  );
  const labelled = methods.map((count) => ({ count, labels: labelsOf(count) }));
  const counter = (name: string, help: string, of: (count: MethodCount) => number) =>
    text.addAll(
      `grpc_server_${name}_total`,
      'counter',
      help,
      labelled.map(({ count, labels }): Sample => [labels, of(count)]),
    );
  counter('started', 'Calls started.', ({ started }) => started);
  counter('msg_received', 'Messages from clients.', ({ received }) => received);
  counter('msg_sent', 'Messages to clients.', ({ sent }) => sent);
  text.addAll(
    'grpc_server_handled_total',
    'counter',
    'Calls completed, by status code.',
    labelled.flatMap(({ count, labels }) =>
      GRPC_STATUS_NAMES.flatMap((code, i): Sample[] => {
        const ended = count.ended[i] ?? 0;
        return ended === 0 && text.isMinimal ? [] : [[{ grpc_code: code, ...labels }, ended]];
      }),
    ),
  );
}

function labelsOf({ method }: MethodCount): Record<string, string> {
  const [, service = '', name = ''] = method.path.split('/');
  return { grpc_method: name, grpc_service: service, grpc_type: TYPES[method.kind] };
}
