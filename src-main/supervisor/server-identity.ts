/** Finds out whether the server on a starting node's port is that node. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { get as getWithTls } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { systemErrorCode } from '#base/errors.ts';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import type { CertificateFiles } from './certificates.ts';
import { LOOPBACK } from './layout.ts';
import { holdsPort, type NodeOnPort } from './ports/holds-port.ts';
import { servesOtherData } from './ports/other-data.ts';

const TIMEOUT_MS = 1_000;
/** This page lists etcd's arguments. */
const VARIABLES_PATH = '/debug/vars';

export interface NodeIdentity extends NodeOnPort {
  peerPort: number;
  /** The peer URLs of all nodes of the cluster. */
  peerUrls: string[];
  /** The cluster's --initial-cluster-token. */
  token: string;
  /** The cluster's own certificates, if the node uses TLS. */
  tls: CertificateFiles | null;
}

/**
 * own: the node. none: nothing serves clients yet, like etcd without a quorum, or a port forwarder without its etcd.
 * outside: a server without a sign of the node, which the node's processes do not seem to run.
 * unknown: such a server, on a system that does not show who runs it.
 */
export type Server = 'own' | 'none' | 'outside' | 'unknown';

/**
 * `lacksReport` means that the node has data which no etcd has opened yet, so a server with its identity runs on a copy.
 * A report does not identify the server, because a wrapper may have moved etcd to another port, and failed to forward this one.
 */
export async function identifyServer(node: NodeIdentity, lacksReport: boolean): Promise<Server> {
  if (!(await accepts(node.port))) return 'none';
  const isHeld = await holdsPort(node);
  if (isHeld ?? !lacksReport) return 'own';
  const isShown = await showsCluster(node);
  if (isHeld === null) return isShown ? 'own' : 'unknown';
  if (isShown === null) return 'none';
  if (!isShown || lacksReport) return 'outside';
  const variables = await readPage(node.port, VARIABLES_PATH, node.tls);
  // A secured port that serves only gRPC may close the connection.
  if (variables === null && node.tls === null) return 'none';
  return (await servesOtherData(node, argumentsIn(variables ?? ''))) ? 'outside' : 'own';
}

function argumentsIn(variables: string): string[] {
  try {
    return JSON.parse(variables).cmdline.map(String);
  } catch {
    return [];
  }
}

/**
 * Returns whether the server shows the cluster's certificate, its token, or one of its member IDs. Returns null if it does
 * not respond.
 */
async function showsCluster(node: NodeIdentity): Promise<boolean | null> {
  const { port, token, tls } = node;
  if (tls !== null) return accepts(port, tls.ca);
  const variables = await readPage(port, VARIABLES_PATH, null);
  if (variables === null) return null;
  return variables.includes(token) || showsMemberId(node);
}

/**
 * A wrapper may pass the token in a variable or a file. etcd derives the IDs of the initial members from it, and a member
 * that joined later lists those beside its own.
 */
async function showsMemberId(node: NodeIdentity): Promise<boolean> {
  const { peerPort, peerUrls, token } = node;
  const hex = await memberIdOnPort(node);
  if (hex === '') return false;
  const id = BigInt(`0x${hex}`);
  const initialIds = peerUrls.map((url) =>
    createHash('sha1').update(url).update(token).digest().readBigUInt64BE(),
  );
  if (initialIds.includes(id)) return true;
  const members = (await readPage(peerPort, '/members', null)) ?? '';
  const isListed = (member: bigint) => members.includes(`"id":${member},`);
  return isListed(id) && initialIds.some(isListed);
}

/** Returns the hexadecimal ID of the etcd member on a node's port, or an empty string if the server shows none. */
export async function memberIdOnPort({ port, tls }: NodeIdentity): Promise<string> {
  return /server_id="([0-9a-f]+)"/.exec((await readPage(port, '/metrics', tls)) ?? '')?.[1] ?? '';
}

/** Returns null without a response, and an empty page if the response is not HTTP or has a certificate from another CA. */
async function readPage(
  port: number,
  path: string,
  tls: CertificateFiles | null,
): Promise<string | null> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const options = { host: LOOPBACK, port, path, signal, agent: false };
  try {
    const request = tls === null ? get(options) : getWithTls({ ...options, ...credentialsIn(tls) });
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request.once('response', resolve).on('error', reject);
    });
    return await text(response);
  } catch (error) {
    return signal.aborted || isClosed(error) ? null : '';
  }
}

/** The node's certificate is enough for these pages. Unlike the client's, it does not log in as root. */
function credentialsIn({ ca, node }: CertificateFiles): Record<'ca' | 'cert' | 'key', Buffer> {
  const pem = readFileSync(node);
  return { ca: readFileSync(ca), cert: pem, key: pem };
}

function isClosed(error: unknown): boolean {
  return ['ECONNRESET', 'EPIPE'].includes(systemErrorCode(error) ?? '');
}

/**
 * Returns whether the loopback port accepts a connection, and with `caFile`, whether it has a certificate from that CA.
 * Returns null without a response.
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
    socket.once('error', (error) => finish(isClosed(error) ? null : false));
  }).catch(() => false);
}
