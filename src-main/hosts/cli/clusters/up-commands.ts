/** Performs the commands that `raftdeck up` receives, with the services that the app uses for a saved cluster. */
import { type Capability, can } from '#contract/clusters/capabilities.ts';
import type { Failure } from '#contract/raft/failures.ts';
import { pauseLeaseExpiry } from '#services/clusters/lease-expiry.ts';
import { unlistedCluster } from '#services/clusters/unlisted-cluster.ts';
import { unsupported } from '#services/session/protection.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { Query } from '../run/run-control.ts';

export async function performOnUp(
  supervisor: ClusterSupervisor,
  name: string,
  { prefix, lease, delayMs, user, password = '' }: Query,
): Promise<unknown> {
  const { id } = supervisor.definition;
  const cluster = unlistedCluster(
    supervisor,
    user === undefined ? {} : { user: { name: user, password } },
  );
  const assertCan = (capability: Capability): void => {
    if (!can(cluster.description, capability)) throw unsupported(id, capability);
  };
  try {
    if (name === 'pause-leases' || name === 'resume-leases') {
      assertCan('leasePause');
      return await pauseLeaseExpiry(cluster, name === 'pause-leases');
    }
    assertCan('faults');
    const { raft } = await cluster.equipped();
    if (name === 'heal') return await raft.healAll();
    const options = { prefix, lease, delayMs: delayMs === undefined ? undefined : Number(delayMs) };
    return await raft.trigger({ clusterId: id, failure: name as Failure, ...options });
  } finally {
    cluster.disconnect();
  }
}
