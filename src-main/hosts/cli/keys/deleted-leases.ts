import type { LookUpLeases } from '#common/leases/deleted-leases.ts';
import type { Target } from '../target/cluster.ts';

/** Returns the function that finds the leases of a cluster's deleted keys. */
export function lookUpLeases({ client, clusterId }: Target): LookUpLeases {
  return (deletions) => client.call('leases.ofDeletions', { clusterId, deletions });
}
