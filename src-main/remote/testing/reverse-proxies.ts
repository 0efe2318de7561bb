/** Runs real nginx and HAProxy in front of etcd, with their defaults. */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#base/testing/free-ports.ts';
import { passes, until } from '#base/testing/wait.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { parseEndpoint } from '../endpoint.ts';
import { type Command, TestServer } from './server.ts';

export const hasReverseProxies: boolean = has('nginx', 'haproxy');

export interface ReverseProxy {
  /** host:port */
  address: string;
  dispose(): Promise<void>;
}

const NGINX_FOLDERS = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];

const addressOf = (url: string): string => parseEndpoint(url).address;

/** The server block of an ingress that passes gRPC. */
export const grpcServer = (address: string): string =>
  `server { listen ${address} http2; location / { grpc_pass grpc://etcd; } }`;

/** `servers` returns the server blocks for an address. They reach the members as the upstream "etcd". */
export function startNginx(
  members: readonly string[],
  servers: (address: string) => string = grpcServer,
): Promise<ReverseProxy> {
  const command = (file: string): Command => [programPath('nginx'), '-e', 'stderr', '-c', file];
  return start(command, (address, dir) => [
    `daemon off; master_process off; pid "${join(dir, 'pid')}"; events {}`,
    'http { access_log off;',
    ...NGINX_FOLDERS.map((name) => `${name}_temp_path "${join(dir, name)}";`),
    `upstream etcd { ${members.map((url) => `server ${addressOf(url)};`).join(' ')} }`,
    servers(address),
    '}',
  ]);
}

/** HAProxy has no default timeouts, so these are those of Debian's configuration. */
export function startHaproxy(members: readonly string[]): Promise<ReverseProxy> {
  const command = (file: string): Command => [programPath('haproxy'), '-db', '-f', file];
  return start(command, (address) => [
    ...['defaults', 'mode http', 'timeout connect 5s', 'timeout client 50s', 'timeout server 50s'],
    ...['listen etcd', `bind ${address} proto h2`],
    ...members.map((url, i) => `server member${i} ${addressOf(url)} proto h2`),
  ]);
}

async function start(
  command: (file: string) => Command,
  settings: (address: string, dir: string) => string[],
): Promise<ReverseProxy> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-proxy-'));
  const [port = 0] = await freePorts(1);
  const [address, file] = [`127.0.0.1:${port}`, join(dir, 'proxy.conf')];
  await writeFile(file, `${settings(address, dir).join('\n')}\n`);
  const server = new TestServer(command(file), []);
  const accepts = passes(async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  });
  await until('the proxy listens', () => {
    if (server.hasEnded) throw new Error(`the proxy exited: ${server.stderr}`);
    return accepts();
  });
  const dispose = async (): Promise<void> => {
    await server.kill();
    await rm(dir, { recursive: true, force: true });
  };
  return { address, dispose };
}
