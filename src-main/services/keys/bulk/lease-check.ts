/** Finds the leases that have ended, and adapts an undo to them. */
import { withholdsLeased } from '#common/plans/verdict.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { leaseTimeOf } from '../../shared/lease-time.ts';
import { inParallel } from '../../shared/parallel.ts';
import type { BulkChange, BulkStep } from '../bulk-change.ts';

const CONCURRENT_LEASE_READS = 32;

/** Checks whether leases are gone, with one request for each lease. An overdue lease still accepts keys. */
export class LeaseCheck {
  readonly #etcd: Pick<EtcdConnection, 'leaseTimeToLive'>;
  readonly #expired = new Map<bigint, boolean>([[0n, false]]);

  constructor(etcd: Pick<EtcdConnection, 'leaseTimeToLive'>) {
    this.#etcd = etcd;
  }

  async isExpired(lease: bigint): Promise<boolean> {
    const isExpired =
      this.#expired.get(lease) ??
      leaseTimeOf(await this.#etcd.leaseTimeToLive(lease, false)) === null;
    this.#expired.set(lease, isExpired);
    return isExpired;
  }

  async findExpired(leases: readonly bigint[]): Promise<Set<bigint>> {
    const expired = new Set<bigint>();
    await inParallel([...new Set(leases)], CONCURRENT_LEASE_READS, async (id) => {
      if (await this.isExpired(id)) expired.add(id);
    });
    return expired;
  }
}

/** Changes a step whose puts name leases that have ended. The step is skipped if one of them remains. */
export type LeaseAdapter = (step: BulkStep, ended: ReadonlySet<bigint>) => BulkStep;

export function leaseAdapterOf(rules: PlanRules): LeaseAdapter {
  return withholdsLeased(rules) ? withoutExpiredValues : withoutEndedLeases;
}

/** For an undo that includes leased keys: writes them without their ended lease, so that they never expire. */
function withoutEndedLeases(step: BulkStep, ended: ReadonlySet<bigint>): BulkStep {
  const adapt = (change: BulkChange): BulkChange => {
    const { put } = change;
    if (put === null || put === 'stays' || !ended.has(put.lease ?? 0n)) return change;
    return { ...change, put: { ...put, lease: 0n } };
  };
  return { ...step, changes: step.changes.map(adapt) };
}

/**
 * Adapts a step of an undo to leases that have ended. An overwritten value would have expired by now, so the value that
 * replaced it is deleted. Other changes stay as they are and are skipped, because a key must not outlive its lease.
 */
function withoutExpiredValues(step: BulkStep, ended: ReadonlySet<bigint>): BulkStep {
  const adapt = (change: BulkChange): BulkChange => {
    const { put, old } = change;
    if (old === null || put === null || put === 'stays' || put.value === null) return change;
    return ended.has(put.lease ?? 0n) ? { ...change, put: null } : change;
  };
  return { ...step, changes: step.changes.map(adapt) };
}
