import type { Clock } from '#base/clock.ts';
import type { RaftMetricsView } from '#contract/raft/raft.ts';
import type { Access } from '#remote/access.ts';
import { type Metrics, readMetrics } from '../shared/prometheus-text.ts';
import type { Names } from './raft-model.ts';

const READ_EVERY_MS = 5_000;
const MS_PER_S = 1_000;
const WAL_SYNC = 'etcd_disk_wal_fsync_duration_seconds';
const ROUND_TRIP = 'etcd_network_peer_round_trip_time_seconds';
const ACTIVE_PEERS = 'etcd_network_active_peers';

interface Reading {
  readAtMs: number;
  metrics: Metrics | null;
  walSyncMs: number | null;
  /** By member id in hex. */
  roundTrips: ReadonlyMap<string, number>;
}

/** Reads the Raft metrics of etcd members, which supplement their Status responses. */
export class RaftMetrics {
  readonly #access: Access;
  readonly #clock: Clock;
  readonly #readings = new Map<string, Reading>();

  constructor(access: Access, clock: Clock) {
    this.#access = access;
    this.#clock = clock;
  }

  /**
   * Refreshes a member's metrics at most every READ_EVERY_MS. The last reading is kept if the address serves the
   * metrics of another member, as a gateway may.
   */
  async read(member: string, memberId: string | null, url: string): Promise<void> {
    const before = this.#readings.get(member);
    const readAtMs = this.#clock.nowMs();
    if (before !== undefined && readAtMs - before.readAtMs < READ_EVERY_MS) return;
    const metrics = await readMetrics(url, this.#access);
    const ids = [...(metrics?.by('etcd_server_id', 'server_id').keys() ?? [])];
    if (ids.length > 0 && memberId !== null && !ids.includes(memberId)) return;
    this.#readings.set(member, {
      readAtMs,
      metrics,
      walSyncMs: metrics === null ? null : walSyncMs(before ?? null, metrics),
      roundTrips: metrics === null ? new Map() : roundTrips(before ?? null, metrics),
    });
  }

  forget(member: string): void {
    this.#readings.delete(member);
  }

  of(member: string, names: Names): RaftMetricsView | null {
    const { metrics = null, walSyncMs: syncMs = null, roundTrips: trips } = this.#last(member);
    if (metrics === null) return null;
    const active = metrics.by(ACTIVE_PEERS, 'Remote');
    // etcd records a failed probe as a round trip of 0. It keeps the metrics of removed members.
    const isCut = (id: string) => (active.get(id) ?? trips?.get(id)) === 0;
    return {
      leaderChanges: metrics.value('etcd_server_leader_changes_seen_total'),
      pendingProposals: metrics.value('etcd_server_proposals_pending'),
      failedProposals: metrics.value('etcd_server_proposals_failed_total'),
      slowApplies: metrics.value('etcd_server_slow_apply_total'),
      walSyncMs: syncMs,
      roundTrips: [...(trips ?? [])]
        .filter(([id, ms]) => ms > 0 && !isCut(id))
        .map(([id, ms]) => ({ name: names.get(id) ?? id, ms }))
        .sort((a, b) => a.name.localeCompare(b.name)),
      disconnected: [...names].flatMap(([id, name]) => (isCut(id) ? [name] : [])).sort(),
    };
  }

  #last(member: string): Partial<Reading> {
    return this.#readings.get(member) ?? {};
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
  const oldSums = before?.metrics?.by(`${ROUND_TRIP}_sum`, 'To');
  const oldCounts = before?.metrics?.by(`${ROUND_TRIP}_count`, 'To');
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
