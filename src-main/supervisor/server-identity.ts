/** Finds out whether the server on a starting node's port is that node. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import { LOOPBACK } from './layout.ts';
import { holdsPort, type NodeOnPort } from './ports/holds-port.ts';

const TIMEOUT_MS = 1_000;

export interface NodeIdentity extends NodeOnPort {
  peerUrl: string;
  /** The cluster's --initial-cluster-token. */
  token: string;
  /** The cluster's own CA, if the node uses TLS. */
  caFile: string | null;
}

/**
 * own: the node. none: nothing serves clients yet. outside: a server without a sign of the node, which the node's
 * processes do not seem to run. unknown: such a server, on a system that does not show who runs it.
 */
export type Server = 'own' | 'none' | 'outside' | 'unknown';

/**
 * The node's report decides wherever a check has no result. It is not enough by itself, because a wrapper may have moved etcd
 * to another port, and failed to forward this one.
 */
export async function identifyServer(node: NodeIdentity, hasReported: boolean): Promise<Server> {
  if (!(await accepts(node.port))) return 'none';
  const isHeld = await holdsPort(node);
  if (isHeld ?? hasReported) return 'own';
  const isShown = await showsNode(node);
  if (isShown ?? hasReported) return 'own';
  if (isHeld === null) return 'unknown';
  return isShown === null ? 'none' : 'outside';
}

/**
 * Returns whether the server shows the cluster's certificate, the token among its arguments, or the node's member ID. Returns
 * null after a timeout, because etcd responds only once it has loaded its data and has a quorum.
 */
async function showsNode({ port, peerUrl, token, caFile }: NodeIdentity): Promise<boolean | null> {
  if (caFile !== null) return accepts(port, caFile);
  const hasToken = await pageIncludes(port, '/debug/vars', token);
  if (hasToken !== false) return hasToken;
  // A wrapper may pass the token in a variable or a file. etcd derives the ID of an initial member from it.
  const id = createHash('sha1').update(peerUrl).update(token).digest().readBigUInt64BE();
  return pageIncludes(port, '/metrics', `server_id="${id.toString(16)}"`);
}

/** Returns null after a timeout. */
async function pageIncludes(port: number, path: string, text: string): Promise<boolean | null> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const url = `http://${LOOPBACK}:${port}${path}`;
    const response = await fetch(url, { redirect: 'manual', signal });
    return (await response.text()).includes(text);
  } catch {
    return signal.aborted ? null : false;
  }
}

/**
 * Returns whether the loopback port accepts a connection, and with `caFile`, whether it has a certificate from that CA.
 * Returns null after a timeout.
 */
export function accepts(port: number, caFile?: string): Promise<boolean | null> {
  return new Promise<boolean | null>((resolve) => {
    const options = { host: LOOPBACK, port, timeout: TIMEOUT_MS };
    const socket = caFile
      ? connectTls({ ...options, ca: readFileSync(caFile) })
      : connect({ ...options, ...sharedSourcePort(LOOPBACK) });
    const finish = (result: boolean | null) => {
      socket.destroy();
      resolve(result);
    };
    socket.once(caFile ? 'secureConnect' : 'connect', () => finish(!isSelfConnected(socket)));
    socket.once('timeout', () => finish(null));
    socket.once('error', () => finish(false));
  }).catch(() => false);
}
