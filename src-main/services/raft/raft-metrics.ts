import type { Clock } from '#base/clock.ts';
import type { RaftMetricsView } from '#contract/raft/raft.ts';
import type { MemberAddress, MetricsSource } from '../shared/metrics-source.ts';
import type { Metrics } from '../shared/prometheus-text.ts';
import type { Names } from './raft-model.ts';

const READ_EVERY_MS = 5_000;
const MAX_AGE_MS = 60_000;
const MS_PER_S = 1_000;
const WAL_SYNC = 'etcd_disk_wal_fsync_duration_seconds';
const ROUND_TRIP = 'etcd_network_peer_round_trip_time_seconds';
const ACTIVE_PEERS = 'etcd_network_active_peers';

interface Reading {
  readAtMs: number;
  metrics: Metrics;
  walSyncMs: number | null;
  /** By member id in hex. */
  roundTrips: ReadonlyMap<string, number>;
}

/** Reads the Raft metrics of etcd members, which supplement their Status responses. */
export class RaftMetrics {
  readonly #source: MetricsSource;
  readonly #clock: Clock;
  /** By member ID. */
  readonly #readings = new Map<string, Reading>();
  /** By member ID. */
  readonly #dueAtMs = new Map<string, number>();

  constructor(source: MetricsSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  /**
   * Refreshes a member's metrics at most every READ_EVERY_MS. The last reading is kept for up to MAX_AGE_MS if only
   * other members respond, as behind a gateway.
   */
  async read(member: MemberAddress): Promise<void> {
    const { memberId } = member;
    const readAtMs = this.#clock.nowMs();
    if (memberId === null || readAtMs < (this.#dueAtMs.get(memberId) ?? readAtMs)) return;
    this.#dueAtMs.set(memberId, readAtMs + READ_EVERY_MS);
    const found = await this.#source.read([member]);
    if (found.size === 0) this.#readings.delete(memberId);
    for (const [id, metrics] of found) {
      const before = this.#readings.get(id) ?? null;
      this.#readings.set(id, {
        readAtMs,
        metrics,
        walSyncMs: walSyncMs(before, metrics),
        roundTrips: roundTrips(before, metrics),
      });
    }
  }

  of({ memberId }: MemberAddress, names: Names): RaftMetricsView | null {
    const reading = this.#readings.get(memberId ?? '');
    if (reading === undefined || this.#clock.nowMs() - reading.readAtMs > MAX_AGE_MS) return null;
    const { metrics, walSyncMs: syncMs, roundTrips: trips } = reading;
    const active = metrics.by(ACTIVE_PEERS, 'Remote');
    // etcd records a failed probe as a round trip of 0. It keeps the metrics of removed members.
    const isCut = (id: string) => (active.get(id) ?? trips.get(id)) === 0;
    return {
      leaderChanges: metrics.value('etcd_server_leader_changes_seen_total'),
      pendingProposals: metrics.value('etcd_server_proposals_pending'),
      failedProposals: metrics.value('etcd_server_proposals_failed_total'),
      slowApplies: metrics.value('etcd_server_slow_apply_total'),
      walSyncMs: syncMs,
      roundTrips: [...trips]
        .filter(([id, ms]) => ms > 0 && !isCut(id))
        .map(([id, ms]) => ({ name: names.get(id) ?? id, ms }))
        .sort((a, b) => a.name.localeCompare(b.name)),
      disconnected: [...names].flatMap(([id, name]) => (isCut(id) ? [name] : [])).sort(),
    };
  }
}

/**
 * Returns the mean WAL sync time since the previous reading, or since the start for a first reading. Without new syncs,
 * returns the previous value.
 */
function walSyncMs(before: Reading | null, metrics: Metrics): number | null {
  const total = (of: Metrics | null, part: string) => of?.value(`${WAL_SYNC}_${part}`) ?? 0;
  const count = total(metrics, 'count') - total(before?.metrics ?? null, 'count');
  const sum = total(metrics, 'sum') - total(before?.metrics ?? null, 'sum');
  // A restart resets the counters.
  if (count < 0) return walSyncMs(null, metrics);
  return count === 0 ? (before?.walSyncMs ?? null) : (sum / count) * MS_PER_S;
}

function roundTrips(before: Reading | null, metrics: Metrics): Map<string, number> {
  const [sums, counts] = [
    metrics.by(`${ROUND_TRIP}_sum`, 'To'),
    metrics.by(`${ROUND_TRIP}_count`, 'To'),
  ];
  const oldSums = before?.metrics.by(`${ROUND_TRIP}_sum`, 'To');
  const oldCounts = before?.metrics.by(`${ROUND_TRIP}_count`, 'To');
  const found = new Map<string, number>();
  for (const [id, all] of counts) {
    const wasReset = all < (oldCounts?.get(id) ?? 0);
    const count = wasReset ? all : all - (oldCounts?.get(id) ?? 0);
    const sum = (sums.get(id) ?? 0) - (wasReset ? 0 : (oldSums?.get(id) ?? 0));
    const ms = count === 0 ? before?.roundTrips.get(id) : (sum / count) * MS_PER_S;
    if (ms !== undefined) found.set(id, ms);
  }
  return found;
}
