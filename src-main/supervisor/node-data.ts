import { randomBytes } from 'node:crypto';
import { access, readdir, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ifMissing } from '#base/errors.ts';
import { cleanUp, discard } from '#base/fs/clean-up.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import { isSecure } from './certificates.ts';
import {
  type ClusterDefinition,
  type NodeDefinition,
  newToken,
  readDefinition,
} from './definition.ts';
import { nodePaths } from './layout.ts';
import { appBasePort, findFreeBlock } from './ports/ports.ts';
import { requireStopped } from './processes/require-stopped.ts';
import { deleteStaging } from './restore/restore.ts';

/** A node's first data folder, or one that a reset has given it. A user's copy, such as data-20270102, must not match. */
const DATA_FOLDER = /^data(-reset-[0-9a-f]{8})?$/;

/**
 * Deletes the folder of a removed node, or renames it so that no later node reuses it. It is safe to repeat after a
 * crash. Throws ClusterRunning.
 */
export async function discardNode(
  clusterDir: string,
  node: NodeDefinition,
  deleteData: boolean,
): Promise<void> {
  const paths = nodePaths(clusterDir, node);
  const { nodeDir, dataDir, logFile } = paths;
  await requireStopped(node.name, paths);
  if (deleteData) {
    for (const path of [nodeDir, dataDir, logFile]) await discard(path);
    return;
  }
  const aside = `${nodeDir}.removed-${Date.now()}`;
  await retryWhileHeld(() => rename(nodeDir, aside)).catch(ifMissing(undefined));
}

/**
 * Defines the same nodes as the founders of a new cluster, in new data folders. Writing this definition switches all
 * nodes from the old data to the new data in one step.
 */
export function withNewData(definition: ClusterDefinition): ClusterDefinition {
  const { restoreFrom: _, securing: __, ...kept } = definition;
  const folder = `data-reset-${randomBytes(4).toString('hex')}`;
  const nodes = definition.nodes.map(({ name, clientPort, peerPort, secure }) => ({
    name,
    clientPort,
    peerPort,
    dataDir: `nodes/${name}/${folder}`,
    ...(secure && { secure }),
  }));
  return { ...kept, token: newToken(definition.id), nodes };
}

/** Deletes the data folders that a reset has replaced, or that a failed reset has left. */
export async function deleteReplacedData(
  clusterDir: string,
  { nodes, restoreFrom }: ClusterDefinition,
): Promise<void> {
  if (restoreFrom === undefined) await deleteStaging(clusterDir);
  for (const node of nodes) {
    const { nodeDir, dataDir } = nodePaths(clusterDir, node);
    const current = basename(dataDir);
    if (dirname(dataDir) !== nodeDir || !DATA_FOLDER.test(current)) continue;
    for (const name of await readdir(nodeDir).catch(() => [])) {
      if (name !== current && DATA_FOLDER.test(name)) await cleanUp(join(nodeDir, name));
    }
  }
}

/** Defines an additional node with an unused name, ports and folder. */
export async function nextNode(
  clusterDir: string,
  definition: ClusterDefinition,
): Promise<NodeDefinition> {
  const { nodes } = definition;
  const name = await freeNodeName(clusterDir, nodes);
  const last = Math.max(appBasePort(), ...nodes.map((n) => Math.max(n.clientPort, n.peerPort)));
  const clientPort = await findFreeBlock(1, last + 1, await portsOfSiblings(clusterDir));
  return {
    name,
    clientPort,
    peerPort: clientPort + 1,
    dataDir: `nodes/${name}/data`,
    ...(isSecure(definition) ? { secure: true } : {}),
  };
}

/** Returns the next name of the form n1, n2… that neither a node nor a leftover folder has. */
export async function freeNodeName(clusterDir: string, nodes: NodeDefinition[]): Promise<string> {
  const taken = new Set(nodes.map((node) => node.name));
  for (let i = nodes.length + 1; ; i++) {
    const name = `n${i}`;
    if (taken.has(name)) continue;
    const exists = await access(join(clusterDir, 'nodes', name)).then(() => true, ifMissing(false));
    if (!exists) return name;
  }
}

/** Returns the ports of all readable cluster definitions in the same data folder, including stopped clusters. */
export async function portsOfSiblings(clusterDir: string): Promise<Set<number>> {
  const parent = dirname(clusterDir);
  const ports = new Set<number>();
  for (const entry of await readdir(parent, { withFileTypes: true })) {
    if (!entry.isDirectory()) continue;
    const definition = await readDefinition(join(parent, entry.name)).catch(() => null);
    for (const node of definition?.nodes ?? []) ports.add(node.clientPort).add(node.peerPort);
  }
  return ports;
}
