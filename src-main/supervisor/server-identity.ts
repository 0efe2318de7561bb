/**
 * Finds out whether the server on a node's client port is the etcd that was launched for that node. A copy of the data
 * has the same IDs and certificate, so the proof is a random origin in --cors, which changes with each launch.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { get, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { systemErrorCode } from '#base/errors.ts';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import { connectTls } from '#base/tls-client.ts';
import type { CertificateFiles } from './certificates.ts';
import { LOOPBACK } from './layout.ts';

export const CORS_FLAG = '--cors';
/** This page lists etcd's arguments. */
const VARIABLES_PATH = '/debug/vars';
/** A port forwarder without its etcd closes the connection. */
const NO_SERVER_CODES = ['ECONNREFUSED', 'ECONNRESET', 'EPIPE'];

export interface LaunchedEtcd {
  port: number;
  /** The command of the node's current launch. It is empty if the node has none. */
  command: readonly string[];
  /** The cluster's own certificates, if the node uses TLS. */
  tls: CertificateFiles | null;
}

/**
 * - own: the node.
 * - other: a server that was not started with the node's arguments.
 * - silent: a server that has not responded yet, like etcd without a quorum.
 * - none: nothing serves the port.
 */
export type Server = 'own' | 'other' | 'silent' | 'none';

interface Page {
  allowedOrigin: string | undefined;
  body: string;
}

/** Returns an origin that no web page and no other launch has. etcd rejects an origin without a port. */
export function newOrigin(): string {
  return `http://${randomUUID()}.invalid:1`;
}

/** Waits for the server's response until `signal` is aborted. It needs no login, and never rejects. */
export async function identifyServer(etcd: LaunchedEtcd, signal: AbortSignal): Promise<Server> {
  let hasConnected = false;
  const read = async (path: string, headers: OutgoingHttpHeaders = {}): Promise<Page> => {
    const socket = connect({ host: LOOPBACK, port: etcd.port, ...sharedSourcePort(LOOPBACK) });
    socket.once('connect', () => {
      hasConnected = !isSelfConnected(socket);
    });
    try {
      return await readPage(secure(socket, etcd), path, headers, signal);
    } finally {
      socket.destroy();
    }
  };
  try {
    return (await showsOrigin(originIn(etcd.command), read)) ? 'own' : 'other';
  } catch (error) {
    if (!hasConnected || NO_SERVER_CODES.includes(systemErrorCode(error) ?? '')) return 'none';
    return signal.aborted ? 'silent' : 'other';
  }
}

function originIn(command: readonly string[]): string | undefined {
  const index = command.indexOf(CORS_FLAG);
  return index === -1 ? undefined : command[index + 1];
}

/** etcd echoes an allowed origin. If a user's flag has replaced that list, the origin is still among its arguments. */
async function showsOrigin(
  origin: string | undefined,
  read: (path: string, headers?: OutgoingHttpHeaders) => Promise<Page>,
): Promise<boolean> {
  const echoes = async (sent: string) =>
    (await read('/version', { origin: sent })).allowedOrigin === sent;
  // A proxy may echo every origin.
  if (origin !== undefined && (await echoes(origin)) && !(await echoes(newOrigin()))) return true;
  const { body } = await read(VARIABLES_PATH);
  return origin !== undefined && body.includes(origin);
}

/** The node's certificate is enough for these pages. Unlike the client's, it does not log in as root. */
function secure(socket: Socket, { tls }: LaunchedEtcd): Socket {
  if (tls === null) return socket;
  const pem = readFileSync(tls.node);
  return connectTls(LOOPBACK, { socket, ca: readFileSync(tls.ca), cert: pem, key: pem });
}

async function readPage(
  socket: Socket,
  path: string,
  headers: OutgoingHttpHeaders,
  signal: AbortSignal,
): Promise<Page> {
  const request = get({ host: LOOPBACK, path, headers, signal, createConnection: () => socket });
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request.once('response', resolve).on('error', reject);
  });
  const allowedOrigin = response.headers['access-control-allow-origin'];
  return { allowedOrigin, body: await text(response) };
}
