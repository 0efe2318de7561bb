import { once } from 'node:events';
import { createServer as createHttp2Server, type Http2Session } from 'node:http2';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setImmediate as nextTick } from 'node:timers/promises';
import { connectivityState } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { Access } from './access.ts';
import { parseEndpoint } from './endpoint.ts';
import { MAX_WINDOW_BYTES } from './flow/receive-window.ts';
import { Transport } from './transport.ts';
import { VerifiedLink } from './verified-link.ts';

/** Starts a server that accepts connections, but neither responds nor closes them. */
async function silentServer() {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => {}).resume();
    onTestFinished(() => void socket.destroy());
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { server, endpoint: parseEndpoint(`127.0.0.1:${port}`) };
}

async function connectToSilentServer() {
  const { server, endpoint } = await silentServer();
  const transport = new Transport(endpoint, new Access());
  transport.client.getChannel().getConnectivityState(true);
  return { server, transport };
}

it('stays closed if it is closed before its address has been resolved', async () => {
  const { transport } = await connectToSilentServer();
  transport.close();
  await nextTick();
  expect(transport.state).toBe(connectivityState.SHUTDOWN);
});

it('releases its socket although the server has never responded', async () => {
  const { server, transport } = await connectToSilentServer();
  const [socket] = (await once(server, 'connection')) as [Socket];
  await once(socket, 'data');
  transport.close();
  await once(socket, 'end');
  // Only a socket that was destroyed, and not merely half-closed, rejects further data.
  const hasFailed = () => {
    socket.write(Buffer.alloc(1));
    return socket.destroyed;
  };
  await expect.poll(hasFailed, { interval: 5 }).toBe(true);
});

it("controls grpc-js's HTTP/2 session, which it finds through an undocumented property", async () => {
  const server = createHttp2Server();
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const transport = new Transport(parseEndpoint(`127.0.0.1:${port}`), new Access());
  onTestFinished(() => transport.close());
  transport.client.getChannel().getConnectivityState(true);
  const [session] = (await once(server, 'session')) as [Http2Session];
  await until(
    'the stream window has been raised',
    () => session.remoteSettings.initialWindowSize === MAX_WINDOW_BYTES,
  );
});

it('stays closed if it is closed while a caller waits for it to connect', async () => {
  const { server, endpoint } = await silentServer();
  const link = new VerifiedLink(endpoint, new Access(), null);
  const isReady = link.ready(60_000);
  await once(server, 'connection');
  link.dispose();
  expect(await isReady).toBe(false);
  await nextTick();
  expect(link.transport.state).toBe(connectivityState.SHUTDOWN);
});
