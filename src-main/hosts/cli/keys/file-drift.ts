/** Applies the plan of `keys import --delete` to the differences between a file and a cluster. */
import { isWrite } from '#common/plans/verdict.ts';
import { hexToLease } from '#contract/leases/lease-id.ts';
import type { Difference } from '#services/compare/merge.ts';
import { isExtra, planMatched } from '#services/keys/bulk/file-match.ts';
import { leaseToHex } from '#services/shared/ids.ts';
import { inParallel } from '#services/shared/parallel.ts';
import type { Target } from '../target/cluster.ts';

const CONCURRENT_READS = 32;
const RULES = { overwrite: true, delete: true };
/** Stands for the session of a key in ZooKeeper or Consul. No entry of a file has it. */
const SESSION = 1n << 64n;

export interface DriftRow {
  key: Uint8Array;
  value: Uint8Array;
  isLeased?: boolean | undefined;
  /** A cluster names it in hex. */
  lease?: bigint | string | undefined;
}

export type FindDrift = <R extends DriftRow>(all: Difference<R>[]) => Promise<Difference<R>[]>;

/** An entry that is compared with another name is a copy, which does not get its lease back. */
export function driftFinder(target: Target, { isRenamed }: { isRenamed: boolean }): FindDrift {
  const { client, clusterId } = target;
  const isLive = new Map<bigint, boolean>([[0n, false]]);
  const live = { has: (lease: bigint) => isLive.get(lease) === true };
  const formerLease = ({ lease }: DriftRow): bigint =>
    typeof lease === 'bigint' && !isRenamed && target.product === undefined ? lease : 0n;
  const isDrift = ({ left, right }: Difference<DriftRow>): boolean => {
    const present = right && { value: right.value, lease: currentLease(right) };
    if (left === null) return present !== null && isExtra(present);
    const entry = { ...left, isLeased: left.isLeased === true, lease: formerLease(left) };
    return isWrite(planMatched(entry, present, RULES, { live }).verdict);
  };
  return async (all) => {
    const leases = all.map(({ left, right }) => (left && !right ? formerLease(left) : 0n));
    const unknown = [...new Set(leases)].filter((lease) => !isLive.has(lease));
    await inParallel(unknown, CONCURRENT_READS, async (lease) => {
      const input = { clusterId, id: leaseToHex(lease) as string, toAttach: true };
      isLive.set(lease, (await client.call('leases.ttl', input)) !== null);
    });
    return all.filter(isDrift);
  };
}

function currentLease({ lease, isLeased }: DriftRow): bigint {
  if (typeof lease === 'string') return hexToLease(lease);
  return isLeased ? SESSION : 0n;
}
