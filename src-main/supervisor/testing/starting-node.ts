/** A node's process and the servers that may be on its ports, for the tests of readiness. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { onTestFinished } from 'vitest';
import type { NodeIdentity } from '../server-identity.ts';

/** etcd's default token. With its default peer URL, it gives the member ID 8e9e05c52164694d. */
export const TOKEN = 'etcd-cluster';

export interface Listening {
  port: number;
  close(): Promise<unknown>;
}

export async function listen(server: Server, wanted = 0): Promise<Listening> {
  onTestFinished(() => void server.close());
  await once(server.listen(wanted, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, close: () => new Promise((resolve) => server.close(resolve)) };
}

/** Starts a server that responds to every request with `page`. */
export function servePage(page: string, port = 0): Promise<Listening> {
  const respond: RequestListener = (_, response) =>
    response.writeHead(200, { connection: 'close' }).end(page);
  return listen(createServer(respond), port);
}

/** Returns a node whose process has not started a server, like a slow wrapper. */
export async function idleNode(port: number): Promise<NodeIdentity> {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { detached: true });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  const pid = child.pid ?? Number.NaN;
  const peerUrls = ['http://localhost:2380', 'http://localhost:2382'];
  return { pid, port, peerPort: port, peerUrls, dataDir: '/data', token: TOKEN, tls: null };
}
