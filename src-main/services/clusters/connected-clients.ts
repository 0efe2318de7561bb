import type { ConnectedProgram } from '#contract/clusters/local.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { findPortClients } from '#supervisor/ports/port-clients.ts';

/** Lists the other processes that are connected to the cluster's nodes; null if the system cannot report them. */
export async function connectedClients(
  supervisor: ClusterSupervisor,
): Promise<ConnectedProgram[] | null> {
  const { definition, nodes } = supervisor.snapshot();
  const running = new Set(nodes.flatMap(({ name, pid }) => (pid === null ? [] : [name])));
  // Another process may have taken the port of a stopped node.
  const open = definition.nodes.filter(({ name }) => running.has(name));
  return findPortClients(open.map(({ clientPort }) => clientPort));
}
