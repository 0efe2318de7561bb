/** Adds and removes nodes on a database. They do not know each other, so no membership change is needed. */

import { featuresMessage } from '#messages/features.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { clientUrl } from '#supervisor/layout.ts';
import { nextNode } from '#supervisor/node-data.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { failure } from '../shared/errors.ts';

const SERVES_WITHIN_MS = 30_000;

export interface DatabaseNodes {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  supervisor: ClusterSupervisor;
}

/** Throws Unavailable if the node does not serve in time. The node then keeps trying to start. */
export async function addDatabaseNode(
  cluster: DatabaseNodes,
): Promise<{ id: string; name: string }> {
  const { monitor, supervisor } = cluster;
  const { definition } = supervisor;
  const node = await nextNode(supervisor.clusterDir, definition);
  const { name } = node;
  await supervisor.setNodes([...definition.nodes, node]);
  await supervisor.startNode(name);
  updateEndpoints(cluster);
  const idOf = (seen: ReturnType<ClusterMonitor['overview']>) =>
    seen.nodes.find((other) => other.name === name)?.memberId;
  const id = idOf(await monitor.until((seen) => Boolean(idOf(seen)), SERVES_WITHIN_MS));
  if (id) return { id, name };
  throw failure(
    'Unavailable',
    featuresMessage('nodeNotServing', { name }),
    featuresMessage('checkNodeLog'),
  );
}

/** Throws NotFound, or FailedPrecondition for the last node. */
export async function removeDatabaseNode(cluster: DatabaseNodes, id: string): Promise<void> {
  const { monitor, supervisor } = cluster;
  const { nodes } = await monitor.freshOverview();
  const node = nodes.find(({ memberId, process }) => memberId === id && process !== null);
  if (node === undefined) throw failure('NotFound', featuresMessage('noLocalNode', { id }));
  if (supervisor.definition.nodes.length === 1) {
    throw failure('FailedPrecondition', featuresMessage('lastNode'));
  }
  await supervisor.removeNode(node.name, true);
  updateEndpoints(cluster);
}

function updateEndpoints({ etcd, monitor, supervisor }: DatabaseNodes): void {
  etcd.setEndpoints(supervisor.definition.nodes.map(clientUrl));
  monitor.poke();
}
