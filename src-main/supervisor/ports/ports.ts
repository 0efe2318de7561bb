import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { systemErrorCode } from '#base/errors.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { listenAddresses, requireAddress } from '../client-host.ts';
import type { ClusterDefinition, NodeDefinition } from '../definition.ts';
import { supervisorError } from '../errors.ts';
import { LOOPBACK } from '../layout.ts';
import { claimPorts } from './port-claims.ts';
import { findPortOwner } from './port-owner.ts';

/** The default first port of `raftdeck up`. It differs from that of the app's clusters, so that both can run together. */
export const UP_BASE_PORT = 23_790;
/** Trial nodes use ports beyond those that saved clusters get by default, because an application may be waiting for one of those. */
export const TRIAL_PORT_OFFSET = 2_000;
/** The distance between candidate base ports. Larger clusters use a multiple of it. */
const BLOCK_STEP = 10;
const MAX_BLOCKS_TRIED = 200;
const SECOND_PROBE_AFTER_MS = 30;
/** Derived peer ports lie below 22379, which etcd's examples use, and so below the default ports too. */
const PEER_BASE_PORT = 20_100;
/** A prime that keeps the usual choices apart, such as 2379, 3379, 12379 and 22379. */
const PEER_SPAN = 1_931;

/** Returns the default first port of the app's clusters. RAFTDECK_BASE_PORT overrides it, for users who need those ports. */
export function appBasePort(
  { RAFTDECK_BASE_PORT: wanted }: NodeJS.ProcessEnv = process.env,
): number {
  const port = Number(wanted);
  return Number.isInteger(port) && port >= 1_024 && port <= 60_000 ? port : 24_790;
}

/** Returns null if the port can be bound on the loopback address, or an error code such as EADDRINUSE. */
export function probePort(port: number): Promise<string | null> {
  return probeAt(LOOPBACK, port);
}

/** Like `probePort`, on every address at which the nodes of this cluster serve clients. */
export async function probeClientPort(
  { clientHost }: ClusterDefinition,
  port: number,
): Promise<string | null> {
  const problems = await Promise.all(
    listenAddresses(clientHost).map((host) => probeAt(host, port)),
  );
  return problems.find((problem) => problem !== null) ?? null;
}

async function probeAt(host: string, port: number): Promise<string | null> {
  const server = createServer();
  try {
    await once(server.listen({ port, host, exclusive: true }), 'listening');
    return null;
  } catch (error) {
    return systemErrorCode(error) ?? 'unknown error';
  } finally {
    await close(server);
  }
}

/**
 * Returns the first port of 2 * nodes consecutive free ports. It skips the ports in `avoid`, which belong to stopped
 * clusters, and ports that another Raftdeck process has claimed. Throws NoFreePorts.
 */
export function findFreeBlock(
  nodes: number,
  from: number,
  avoid: ReadonlySet<number> = new Set(),
): Promise<number> {
  return findFree(nodes, from, avoid, (base) =>
    Array.from({ length: 2 * nodes }, (_, i) => base + i),
  );
}

/**
 * Derives the base port for the peers from the first client port, so that clusters on different ports get different peer
 * ports, even if the others are stopped and in other data folders.
 */
export function preferredPeerBase(port: number): number {
  return PEER_BASE_PORT + (port % PEER_SPAN);
}

/** Returns the first free base port for the peers of a cluster, from the preferred one on. Throws NoFreePorts. */
export function findPeerBase(
  nodes: number,
  port: number,
  avoid: Iterable<number> = [],
): Promise<number> {
  const from = preferredPeerBase(port);
  const avoided = new Set([...avoid, ...clientPortsFrom(port, nodes)]);
  return findFree(nodes, from, avoided, (base) => clientPortsFrom(base + 1, nodes));
}

async function findFree(
  nodes: number,
  from: number,
  avoid: ReadonlySet<number>,
  portsAt: (base: number) => number[],
): Promise<number> {
  const width = 2 * nodes;
  const step = Math.ceil(width / BLOCK_STEP) * BLOCK_STEP;
  for (let block = 0; block < MAX_BLOCKS_TRIED; block++) {
    const base = from + block * step;
    if (base + width > 65_536) break;
    const ports = portsAt(base);
    if (ports.some((port) => avoid.has(port))) continue;
    // A probe binds the port, so it would make the node of another process fail if that node started just then.
    const release = await claimPorts(ports);
    if (release === null) continue;
    const problems = await Promise.all(ports.map(probePort));
    if (problems.every((problem) => problem === null)) return base;
    release();
  }
  throw supervisorError('NoFreePorts', supervisorMessage('noFreePorts', { count: width, from }), {
    hint: supervisorMessage('noFreePortsHint'),
  });
}

/** Returns the client ports of a cluster whose first one was chosen. */
export function clientPortsFrom(port: number | undefined, nodes: number): number[] {
  return port === undefined ? [] : Array.from({ length: nodes }, (_, i) => port + 2 * i);
}

/** Retries once, because another Raftdeck process may briefly have bound the port to probe it. */
async function probeTwice(probe: () => Promise<string | null>): Promise<string | null> {
  if ((await probe()) === null) return null;
  await new Promise((resolve) => setTimeout(resolve, SECOND_PROBE_AFTER_MS));
  return probe();
}

/**
 * Claims the ports of these nodes, so that no other process chooses them before they are bound. Throws
 * AddressUnavailable, or PortInUse for the first port that is in use, naming its owner if possible.
 */
export async function checkPorts(
  definition: ClusterDefinition,
  nodes: NodeDefinition[] = definition.nodes,
  skipped: readonly number[] = [],
): Promise<void> {
  if (nodes.length > 0) await requireAddress(definition.clientHost);
  const hasPeers = definition.engine.kind !== 'database';
  const wanted = nodes
    .flatMap((node) => [
      { node, kind: 'clientPort' as const, port: node.clientPort },
      ...(hasPeers ? [{ node, kind: 'peerPort' as const, port: node.peerPort }] : []),
    ])
    .filter(({ port }) => !skipped.includes(port));
  // Another process's claim is no error, because it outlives a cluster that has already stopped.
  for (const { port } of wanted) await claimPorts([port]);
  const problems = await Promise.all(
    wanted.map(({ kind, port }) =>
      probeTwice(() =>
        kind === 'clientPort' ? probeClientPort(definition, port) : probePort(port),
      ),
    ),
  );
  for (const [i, { node, kind, port }] of wanted.entries()) {
    const problem = problems[i] ?? null;
    if (problem === null) continue;
    const step = supervisorMessage(kind, { port, node: node.name });
    if (problem !== 'EADDRINUSE') {
      throw supervisorError(
        'PortInUse',
        supervisorMessage('portUnusable', { step, code: problem }),
      );
    }
    const owner = await findPortOwner(port);
    const message =
      owner === null
        ? supervisorMessage('portInUse', { step })
        : supervisorMessage('portInUseBy', { step, ...owner });
    throw supervisorError('PortInUse', message, {
      hint: supervisorMessage(kind === 'peerPort' ? 'peerPortInUseHint' : 'portInUseHint'),
    });
  }
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    if (!server.listening) resolve();
    else server.close(() => resolve());
  });
}
