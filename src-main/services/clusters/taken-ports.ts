import { existsSync } from 'node:fs';
import { isServed } from '#common/overview/served.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { setupMessage } from '#messages/setup.ts';
import { requireAddress } from '#supervisor/client-host.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { type NodeDefinition, portsOf } from '#supervisor/definition.ts';
import { nodePaths, peerUrl } from '#supervisor/layout.ts';
import { portsOfSiblings } from '#supervisor/node-data.ts';
import { appBasePort, findFreeBlock, probeClientPort, probePort } from '#supervisor/ports/ports.ts';
import { failure } from '../shared/errors.ts';
import type { Cluster } from './cluster.ts';

const SERVES_WITHIN_MS = 30_000;

/** Saved clusters may take turns on a port. Throws PortInUse if a running node of a cluster other than `own` has one of these. */
export function requirePortsNotShared(
  clusters: readonly Cluster[],
  ports: readonly number[],
  own?: Cluster,
): void {
  for (const { id, supervisor } of clusters) {
    if (supervisor === null || id === own?.id) continue;
    const running = runningNames(supervisor);
    const nodes = supervisor.definition.nodes.filter(({ name }) => running.has(name));
    const port = portsOf({ nodes }).find((one) => ports.includes(one));
    if (port === undefined) continue;
    throw failure(
      'PortInUse',
      setupMessage('portRunning', { port, id }),
      setupMessage('portRunningHint', { id }),
    );
  }
}

/**
 * Moves stopped nodes whose ports another process uses to free ports, and updates their peer URLs through the remaining
 * nodes. Returns true if any node moved; call `dropOldPorts` once all nodes run. Throws PortInUse if the remaining nodes
 * are not a quorum.
 */
export async function moveOffTakenPorts(cluster: Cluster): Promise<boolean> {
  const { members } = cluster;
  const supervisor = cluster.requireSupervisor();
  const { nodes } = supervisor.definition;
  // Otherwise every port would appear to be taken.
  await requireAddress(supervisor.definition.clientHost);
  const taken = await withTakenPorts(supervisor);
  if (taken.length === 0) return false;
  const others = nodes.filter((node) => !taken.includes(node));
  // Members that know each other cannot all change their peer ports, because none could tell the others.
  const hasData = (node: NodeDefinition) =>
    existsSync(nodePaths(supervisor.clusterDir, node).dataDir);
  const keepsPeers = others.length === 0 && nodes.length > 1 && nodes.some(hasData);
  const peerErrors = keepsPeers
    ? await Promise.all(nodes.map(({ peerPort }) => probePort(peerPort)))
    : [];
  if (peerErrors.some(Boolean) || (others.length > 0 && others.length <= nodes.length / 2)) {
    const names = taken.map(({ name }) => name).join(', ');
    const message = clustersMessage('portsTaken', { names });
    throw failure('PortInUse', message, clustersMessage('portsTakenHint'));
  }
  const avoid = await portsOfSiblings(supervisor.clusterDir);
  const base = await findFreeBlock(taken.length, appBasePort(), avoid);
  const moved = new Map(
    taken.map((node, i) => {
      const clientPort = base + 2 * i;
      return [
        node.name,
        { ...node, clientPort, peerPort: keepsPeers ? node.peerPort : clientPort + 1 },
      ];
    }),
  );
  if (others.length > 0) {
    await Promise.all(others.map(({ name }) => supervisor.startNode(name)));
    await untilServing(cluster, others);
    // The old URLs stay registered, so that the node is still found if this is interrupted.
    const urls = (node: NodeDefinition) => [node, moved.get(node.name) ?? node].map(peerUrl);
    await members.readdress((node) => [...new Set(urls(node))], others);
  }
  // A node that is waiting to restart would otherwise keep its old ports.
  await Promise.all(taken.map(({ name }) => supervisor.stopNode(name)));
  await supervisor.setNodes(nodes.map((node) => moved.get(node.name) ?? node));
  cluster.followNodes();
  return true;
}

/** Waits until the cluster serves, then removes the old peer URLs. */
export async function dropOldPorts(cluster: Cluster): Promise<void> {
  const { supervisor, members } = cluster;
  await untilServing(cluster, supervisor?.definition.nodes ?? []);
  await members.readdress((node) => [peerUrl(node)]);
}

async function untilServing({ monitor }: Cluster, nodes: readonly NodeDefinition[]): Promise<void> {
  const names = new Set(nodes.map(({ name }) => name));
  await monitor.until(
    (seen) =>
      isServed(seen) &&
      seen.nodes.every(({ name, version }) => version !== null || !names.has(name)),
    SERVES_WITHIN_MS,
  );
}

async function withTakenPorts(supervisor: ClusterSupervisor): Promise<NodeDefinition[]> {
  const { definition } = supervisor;
  const { nodes } = definition;
  const running = runningNames(supervisor);
  const isTaken = async ({ name, clientPort, peerPort }: NodeDefinition) => {
    if (running.has(name)) return false;
    const problems = await Promise.all([
      probeClientPort(definition, clientPort),
      probePort(peerPort),
    ]);
    return problems.some((problem) => problem !== null);
  };
  const found = await Promise.all(nodes.map(isTaken));
  return nodes.filter((_, i) => found[i]);
}

function runningNames(supervisor: ClusterSupervisor): Set<string> {
  return new Set(
    supervisor.snapshot().nodes.flatMap(({ name, pid }) => (pid === null ? [] : [name])),
  );
}
