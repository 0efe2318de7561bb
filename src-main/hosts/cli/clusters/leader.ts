/** Finds the leader of a `raftdeck up` cluster with the same monitor that the app uses. */
import { systemClock } from '#base/clock.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ClusterMonitor } from '#services/overview/cluster-monitor.ts';
import { LocalMembers } from '#services/overview/member-list.ts';
import { localAccess, unlistedTraits } from '#services/shared/local-access.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { clientUrl } from '#supervisor/layout.ts';
import { leaderBy, type WaitForOverview } from './cluster-state.ts';

/**
 * Throws NoLeader, also if `signal` aborts the wait. Throws PortInUse if another process has a node's
 * port, even with a quorum, because its clients or peers would reach another server.
 */
export async function waitForLeader(
  supervisor: ClusterSupervisor,
  signal: AbortSignal,
): Promise<ClusterOverview> {
  const { id, nodes } = supervisor.definition;
  const endpoints = nodes.map(clientUrl);
  const access = new Access(localAccess(supervisor));
  const etcd = new EtcdConnection(endpoints, { access });
  const traits = unlistedTraits(id);
  const monitor = new ClusterMonitor({
    id,
    access,
    kind: 'local',
    traits: () => traits,
    endpoints: () => endpoints,
    members: new LocalMembers(supervisor, etcd),
    clock: systemClock,
    wallClockMs: Date.now,
  });
  const portLost = new AbortController();
  const checkPorts = () =>
    supervisor.requireFreePorts().catch((error: unknown) => {
      portLost.abort(error);
      monitor.poke();
    });
  const changes = supervisor.onChange(() => {
    void checkPorts();
    access.dials.reset();
    monitor.poke();
  });
  const waitFor: WaitForOverview = async (holds, withinMs) => {
    const isOver = (now: ClusterOverview) =>
      signal.aborted || portLost.signal.aborted || holds(now);
    await checkPorts();
    const overview = await monitor.until(isOver, withinMs);
    await checkPorts();
    portLost.signal.throwIfAborted();
    return overview;
  };
  try {
    const hint = `the nodes' logs are in ${supervisor.clusterDir}/logs`;
    return await leaderBy(waitFor, hint, isAnyStarting);
  } finally {
    changes.dispose();
    monitor.dispose();
    etcd.dispose();
  }
}

/** Returns whether a node has yet to bind its ports, and so may still lose them. */
function isAnyStarting({ nodes }: ClusterOverview): boolean {
  return nodes.some(({ process }) => process?.state === 'starting');
}
