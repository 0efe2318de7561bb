import { join } from 'node:path';
import type { NodeDefinition } from './definition.ts';

/** Marks a data folder, see data-dir.ts. */
export const MARKER_FILE = 'raftdeck.json';

export const PID_FILE = 'node.pid';

/** The files of a node, all inside the cluster's folder. */
export interface NodePaths {
  nodeDir: string;
  /** The node's write-ahead log and state. */
  dataDir: string;
  /** Our node locks this folder while it has its state open. */
  stateDir: string;
  /** Our node locks this folder while its process exists, and keeps its control channel there. */
  controlDir: string;
  pidFile: string;
  stderrFile: string;
  logFile: string;
  clusterDir: string;
}

export function nodePaths(clusterDir: string, node: NodeDefinition): NodePaths {
  const nodeDir = join(clusterDir, 'nodes', node.name);
  return {
    clusterDir,
    nodeDir,
    dataDir: join(clusterDir, node.dataDir),
    stateDir: join(clusterDir, node.dataDir, 'member', 'state'),
    controlDir: join(nodeDir, 'control'),
    pidFile: join(nodeDir, PID_FILE),
    stderrFile: join(nodeDir, 'stderr.log'),
    logFile: join(clusterDir, 'logs', `${node.name}.log`),
  };
}

export const LOOPBACK = '127.0.0.1';

export function clientUrl(node: NodeDefinition): string {
  return `${schemeOf(node.secure)}://${LOOPBACK}:${node.clientPort}`;
}

export function peerUrl(node: NodeDefinition): string {
  return `${schemeOf(hasSecurePeers(node))}://${LOOPBACK}:${node.peerPort}`;
}

export function hasSecurePeers({ secure, plainPeers }: NodeDefinition): boolean {
  return secure === true && plainPeers !== true;
}

function schemeOf(secure: boolean | undefined): string {
  return secure === true ? 'https' : 'http';
}
