/**
 * Finds how many recent revisions are cheap to replay, from the growth of the database that the monitor has observed.
 * Without it, every revision of a large database counts as the largest possible, and heartbeats exhaust that in a second.
 */
import type { NodeView } from '#contract/overview/overview.ts';
import { MaintenanceService } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { REVISIONS_PER_ROUND } from '#remote/watch/watch-catch-up.ts';
import { boundCost } from '../keys/revisions/replay-cost.ts';
import { StoreGrowth } from '../keys/revisions/store-growth.ts';

/** Every search downloads these values again without a prompt, possibly from a member that is already overloaded. */
const MAX_WRITTEN_BYTES = 48 * 1024 * 1024;
/** Each round of a replay decodes all later versions while writes wait, so recent large values count many times. */
const MAX_DECODED_BYTES = 512 * 1024 * 1024;

interface Observation {
  revision: number | null;
  nodes: readonly Pick<NodeView, 'memberId' | 'dbSizeInUseBytes'>[];
}

export class RecentGrowth {
  /** By member ID, because the members' files differ in size. */
  readonly #members = new Map<bigint, StoreGrowth>();
  readonly #wallClockMs: () => number;
  #revision = 0;

  constructor(wallClockMs: () => number) {
    this.#wallClockMs = wallClockMs;
  }

  observe({ revision, nodes }: Observation): void {
    if (revision === null) return;
    if (revision < this.#revision) this.#members.clear();
    this.#revision = revision;
    for (const { memberId, dbSizeInUseBytes: bytes } of nodes) {
      if (memberId && bytes) this.#record(BigInt(`0x${memberId}`), revision, bytes);
    }
  }

  /** Returns the oldest revision after which a replay is known to be cheap, or infinity if there is none. */
  async findCheapStart(etcd: Pick<EtcdConnection, 'read'>, signal: AbortSignal): Promise<number> {
    const status = await etcd.read(MaintenanceService.status, {}, { signal }).catch(() => null);
    if (!status?.header || !status.dbSizeInUse) return Number.POSITIVE_INFINITY;
    const { memberId, revision: newest } = status.header;
    const [last, ...earlier] = this.#record(memberId, newest, status.dbSizeInUse).listEstimates();
    let start = Number.POSITIVE_INFINITY;
    let later = last?.revision ?? newest;
    let decodedBytes = 0;
    for (const { revision, bytes } of earlier) {
      decodedBytes += (bytes * (later - revision)) / REVISIONS_PER_ROUND;
      if (bytes > MAX_WRITTEN_BYTES || decodedBytes > MAX_DECODED_BYTES) break;
      if (boundCost(newest - revision, bytes) !== null) break;
      start = revision;
      later = revision;
    }
    return start;
  }

  #record(memberId: bigint, revision: number, databaseBytes: number): StoreGrowth {
    const growth = this.#members.getOrInsertComputed(memberId, () => new StoreGrowth());
    growth.record({ atMs: this.#wallClockMs(), revision, databaseBytes, compactedAt: null });
    return growth;
  }
}
