// @module-tag integration
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { isSelfConnected, sharedSourcePort } from './source-port.ts';
import { freePorts } from './testing/free-ports.ts';

const host = '127.0.0.1';
const isLinux = process.platform === 'linux';

async function listen(port: number | undefined): Promise<number> {
  const server = createServer();
  onTestFinished(() => void server.close());
  await once(server.listen({ host, port }), 'listening');
  return (server.address() as AddressInfo).port;
}

it.runIf(isLinux)('lets a server listen on the source port of an open connection', async () => {
  const socket = connect({ host, port: await listen(0), ...sharedSourcePort(host) });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  expect(isSelfConnected(socket)).toBe(false);
  expect(await listen(socket.localPort)).toBe(socket.localPort);
});

it.runIf(isLinux)('recognises a socket that has connected to itself', async () => {
  const [port = 0] = await freePorts(1);
  const socket = connect({ host, port, localPort: port });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  expect(isSelfConnected(socket)).toBe(true);
});
