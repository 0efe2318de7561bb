import type { BulkScope } from '#contract/keys/bulk.ts';
import type { Target } from '../../target/cluster.ts';
import { readRows } from '../../target/two-clusters.ts';

/**
 * Returns whether the source of a copy is a snapshot or an earlier revision of the destination. A snapshot reveals its
 * cluster's ID only until a member is replaced, so a lease that both sides have is evidence too. `leases` are those of
 * the source's keys.
 */
export async function isOwnPast(
  { from, to }: Record<'from' | 'to', Target>,
  { scope, revision }: { scope: BulkScope; revision: number },
  leases: ReadonlySet<string>,
): Promise<boolean> {
  if (from === to) return true;
  const clusters = await from.client.call('clusters.list', { snapshots: true });
  const { snapshot } = clusters.find(({ id }) => id === from.clusterId) ?? {};
  if (snapshot === undefined && revision === 0) return false;
  let hasLeases = false;
  for await (const { rows } of readRows(to, scope, 0)) {
    if (rows.some(({ lease }) => lease !== undefined && leases.has(lease))) return true;
    hasLeases ||= rows.some(({ isLeased }) => isLeased);
  }
  // The result matters only for keys that have a lease.
  if (!hasLeases) return false;
  const sourceIds = snapshot === undefined ? await etcdIdsOf(from) : [snapshot.likelyClusterId];
  return (await etcdIdsOf(to)).some((id) => sourceIds.includes(id));
}

async function etcdIdsOf({ client, clusterId }: Target): Promise<string[]> {
  return (await client.call('clusters.identify', { clusterId })).etcdIds;
}
