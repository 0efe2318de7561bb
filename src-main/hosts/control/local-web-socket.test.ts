// @module-tag integration
import { randomBytes } from 'node:crypto';
import { EventEmitter, on, once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import { LocalWebSocket } from './local-web-socket.ts';

/** Connects to a server of the `ws` package, as the app runs one. */
async function connectToServer() {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0, perMessageDeflate: false });
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  const received = new EventEmitter();
  const client = new LocalWebSocket(socket, 'token', (body) => received.emit('message', body));
  const [peer] = (await once(server, 'connection')) as [WebSocket];
  expect(await client.opened).toBe(true);
  return { socket, client, peer, messages: on(received, 'message') };
}

it('exchanges messages at the limits of each form of the length, in their order', async () => {
  const { client, peer, messages } = await connectToServer();
  peer.on('message', (message) => peer.send(message));
  const sent = [0, 1, 125, 126, 127, 65_535, 65_536, 3_000_000, 2].map((size) => randomBytes(size));
  for (const message of sent) client.send(message);
  for (const message of sent) {
    const [echoed] = (await messages.next()).value ?? [];
    expect(message.equals(echoed), `${message.length} bytes`).toBe(true);
  }
});

it('reads a frame that arrives byte by byte', async () => {
  const { socket, messages } = await connectToServer();
  const body = randomBytes(126);
  for (const byte of [0x82, 126, 0, 126, ...body]) socket.emit('data', Buffer.of(byte));
  expect((await messages.next()).value).toEqual([body]);
});

it('sends pings, responds to them, and closes the socket when the server closes', async () => {
  const { socket, client, peer } = await connectToServer();
  client.ping();
  await once(peer, 'ping');
  peer.ping('beat');
  expect(`${await once(peer, 'pong')}`).toBe('beat');
  peer.close();
  await once(socket, 'close');
});
