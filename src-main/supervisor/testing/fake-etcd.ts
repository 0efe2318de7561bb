/** Servers that may be on a node's client port. */
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import type { AddressInfo, Server, Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** Returns the port, and a function that closes the server with its connections. */
export async function listen(
  server: Server,
  wanted = 0,
): Promise<{ port: number; close(): Promise<unknown> }> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket.on('error', () => {})));
  const close = () => {
    for (const socket of sockets) socket.destroy();
    return new Promise((resolve) => server.close(resolve));
  };
  onTestFinished(async () => void (await close()));
  await once(server.listen(wanted, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, close };
}

/** Responds like an etcd that allows these origins, and that lists `args` as its arguments. */
export function likeEtcd(
  origins: readonly string[],
  args: readonly string[] = [],
): RequestListener {
  return ({ url, headers: { origin = '' } }, response) => {
    const allowed = origins.find((one) => one === origin || one === '*');
    if (allowed !== undefined) response.setHeader('access-control-allow-origin', allowed);
    response.end(url === '/debug/vars' ? JSON.stringify({ cmdline: args }) : '{}');
  };
}
