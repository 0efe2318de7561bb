/**
 * Decides which nodes move to other peer ports when a cluster starts. A user who chose the client ports did not choose
 * the peer ports, so those should not be what fails.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CodedError } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { setupMessage } from '#messages/setup.ts';
import type { ClusterSupervisor } from '../cluster-supervisor.ts';
import type { NodeDefinition } from '../definition.ts';
import { nodePaths } from '../layout.ts';
import { probeClientPort, probePort } from './ports.ts';

/** A cluster that could not move has this file, until a start has moved all of its nodes. */
const MARKER = 'move-peer-ports';

/**
 * Returns no nodes if a client port is in use, which the start reports, or if the ports are one block, as with
 * --base-port. Throws PortInUse if too few nodes can start to register the new ports.
 */
export async function nodesToMove(supervisor: ClusterSupervisor): Promise<NodeDefinition[]> {
  const { definition, clusterDir } = supervisor;
  const { nodes, engine, securing } = definition;
  const isChanging = securing !== undefined || nodes.some(({ change }) => change !== undefined);
  const isBlock = nodes.every(({ clientPort, peerPort }) => peerPort === clientPort + 1);
  if (engine.kind === 'database' || isChanging || isBlock) return [];
  const processes = supervisor.snapshot().nodes;
  const taken: NodeDefinition[] = [];
  for (const node of nodes) {
    if (processes.some(({ name, pid }) => name === node.name && pid !== null)) continue;
    if ((await probeClientPort(definition, node.clientPort)) !== null) return [];
    if ((await probePort(node.peerPort)) !== null) taken.push(node);
  }
  const marker = join(clusterDir, MARKER);
  if (!needsQuorum(supervisor) || taken.length === 0) return existsSync(marker) ? nodes : taken;
  // A node that misses the move recognizes its cluster by the ports of the others, so those must stay this time.
  if (taken.length < nodes.length / 2) return taken;
  return supervisor.requireFreePorts().then(
    () => [],
    async (error: CodedError) => {
      await writeFileAtomic(marker, '');
      throw new CodedError(error.code, error.text, { hint: setupMessage('peersMoveLaterHint') });
    },
  );
}

/** Members that know each other can change their peer ports only through a quorum. */
export function needsQuorum({ definition: { nodes }, clusterDir }: ClusterSupervisor): boolean {
  return nodes.length > 1 && nodes.some((node) => existsSync(nodePaths(clusterDir, node).dataDir));
}

export async function recordPeersMoved(clusterDir: string): Promise<void> {
  await cleanUp(join(clusterDir, MARKER));
}
