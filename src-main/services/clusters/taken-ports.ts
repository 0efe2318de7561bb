import { errorMessage, hasCode } from '#base/errors.ts';
import { isServed } from '#common/overview/served.ts';
import type { Started } from '#contract/clusters/setup.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { setupMessage } from '#messages/setup.ts';
import { requireAddress } from '#supervisor/client-host.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { type NodeDefinition, portsOf } from '#supervisor/definition.ts';
import { peerUrl } from '#supervisor/layout.ts';
import { portsOfSiblings } from '#supervisor/node-data.ts';
import { needsQuorum, recordPeersMoved } from '#supervisor/ports/peer-ports.ts';
import {
  appBasePort,
  findFreeBlock,
  findPeerBase,
  probeClientPort,
  probePort,
} from '#supervisor/ports/ports.ts';
import { failure, toContractError } from '../shared/errors.ts';
import type { Cluster } from './cluster.ts';

const SERVES_WITHIN_MS = 30_000;
/** Grace period per node. etcd waits several seconds to hand its leadership to a node that is stopping too. */
const STOP_WITHIN_MS = 2_000;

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
  const supervisor = cluster.requireSupervisor();
  const { nodes } = supervisor.definition;
  // Otherwise every port would appear to be taken.
  await requireAddress(supervisor.definition.clientHost);
  const taken = await withTakenPorts(supervisor);
  if (taken.length === 0) return false;
  const others = nodes.filter((node) => !taken.includes(node));
  const keepsPeers = others.length === 0 && needsQuorum(supervisor);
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
  const moved = taken.map((node, i) => {
    const clientPort = base + 2 * i;
    return { ...node, clientPort, peerPort: keepsPeers ? node.peerPort : clientPort + 1 };
  });
  await moveNodes(cluster, moved, others);
  return true;
}

/** Calls `start` after giving the result of `nodesToMove` other peer ports. Their client ports stay. */
export async function startOnOtherPeerPorts(
  cluster: Cluster,
  moving: readonly NodeDefinition[],
  start: () => Promise<void>,
): Promise<Started> {
  if (moving.length === 0) return start().then(() => ({}));
  const supervisor = cluster.requireSupervisor();
  const { definition: before, clusterDir } = supervisor;
  const { nodes } = before;
  const avoid = [...portsOf(before), ...(await portsOfSiblings(clusterDir).catch(() => []))];
  const base = await findPeerBase(nodes.length, nodes[0]?.clientPort ?? 0, avoid);
  const moved = moving.map((node) => ({ ...node, peerPort: base + 2 * nodes.indexOf(node) + 1 }));
  const taken = await withTakenPorts(supervisor);
  const quorum = needsQuorum(supervisor) ? nodes.filter((node) => !taken.includes(node)) : [];
  const warning = (id: 'peersNotMoved' | 'peersNotRegistered', error: unknown): Started => ({
    peerPortWarning: String(setupMessage(id, { cause: errorMessage(error) })),
  });
  try {
    await moveNodes(cluster, moved, quorum);
  } catch (error) {
    await start().catch((failed: unknown) => {
      if (!hasCode(failed, 'PortInUse')) throw failed;
      // The usual hint names --other-ports, which would fail in the same way.
      const hint = setupMessage('peersNotMovedHint', { cause: errorMessage(error) });
      throw failure('PortInUse', failed.text, hint);
    });
    return warning('peersNotMoved', error);
  }
  if (moved.length === nodes.length) await recordPeersMoved(clusterDir);
  await start();
  try {
    await dropOldPorts(cluster);
    return {};
  } catch (error) {
    const { code } = toContractError(error);
    if (nodes.length > 1 || code === 'PermissionDenied' || code === 'Unauthenticated')
      return warning('peersNotRegistered', error);
    // A single node may have peers that Raftdeck does not run, which know only its old port.
    await supervisor.stop(STOP_WITHIN_MS);
    await supervisor.setNodes(nodes);
    await start();
    return warning('peersNotMoved', error);
  }
}

/** Starts the `quorum` to register the peer URLs of the `moved` nodes, and then stops and redefines those. */
async function moveNodes(
  cluster: Cluster,
  moved: readonly NodeDefinition[],
  quorum: readonly NodeDefinition[],
): Promise<void> {
  const supervisor = cluster.requireSupervisor();
  const { nodes } = supervisor.definition;
  const after = (node: NodeDefinition) => moved.find(({ name }) => name === node.name) ?? node;
  if (quorum.length > 0) {
    await Promise.all(quorum.map(({ name }) => supervisor.startNode(name)));
    await untilServing(cluster, quorum);
    // The old URLs stay registered, so that the node is still found if this is interrupted.
    const urls = (node: NodeDefinition) => [...new Set([node, after(node)].map(peerUrl))];
    const { members } = await cluster.equipped();
    await members.readdress(urls, quorum);
  }
  // A node that is waiting to restart would otherwise keep its old ports.
  if (moved.length === nodes.length) await supervisor.stop(STOP_WITHIN_MS);
  else await Promise.all(moved.map(({ name }) => supervisor.stopNode(name)));
  await supervisor.setNodes(nodes.map(after));
  cluster.followNodes();
}

/** Waits until the cluster serves, then removes the old peer URLs. */
export async function dropOldPorts(cluster: Cluster): Promise<void> {
  const { supervisor, members } = await cluster.equipped();
  await untilServing(cluster, supervisor?.definition.nodes ?? []);
  await members.readdress((node) => [peerUrl(node)]);
}

async function untilServing({ monitor }: Cluster, nodes: readonly NodeDefinition[]): Promise<void> {
  const names = new Set(nodes.map(({ name }) => name));
  const isSettled = (seen: ClusterOverview): boolean => {
    const own = seen.nodes.filter(({ name }) => names.has(name));
    // Newer etcd versions reject Status without a login.
    if (own.every(({ reach, process }) => reach === 'refuses' || process?.state === 'crashed'))
      return true;
    return isServed(seen) && own.every(({ version }) => version !== null);
  };
  await monitor.until(isSettled, SERVES_WITHIN_MS);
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
