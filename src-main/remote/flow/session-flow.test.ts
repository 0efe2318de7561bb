/** Tests the timeouts of a busy connection. The server is scripted, and the clock is fake. */

import { once } from 'node:events';
import {
  connect as connectHttp2,
  constants,
  createServer,
  type Http2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Access } from '../access.ts';
import { Redialer } from '../connect/redialer.ts';
import { parseEndpoint } from '../endpoint.ts';
import { sendUnary } from '../unary-call.ts';
import { MAX_WINDOW_BYTES } from './receive-window.ts';
import { controlSession } from './session-flow.ts';

const TIMEOUT_MS = 1_000;
const STEP_MS = 100;
const EVENT_BYTES = 20_000;
const unchanged = (bytes: Buffer): Buffer => bytes;

function grpcMessage(bytes: number): Buffer {
  const message = Buffer.alloc(5 + bytes);
  message.writeUInt32BE(bytes, 1);
  return message;
}

/** Opens a connection with one stream of events. The server responds to `/small`, and never to `/hang`. */
async function start() {
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream, { ':path': path }) => {
    stream.on('error', () => {}).resume();
    if (path === '/hang') return;
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    if (path === '/small') stream.end(grpcMessage(1));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = parseEndpoint(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  const clock = new FakeClock();
  const access = new Access({}, clock);
  const transport = await new Redialer(endpoint, access).connect({ timeoutMs: TIMEOUT_MS });
  const { client } = transport;
  const events = client.makeServerStreamRequest('/events', unchanged, unchanged, Buffer.alloc(0));
  events.on('error', () => {}).resume();
  const [source] = (await once(server, 'stream')) as [ServerHttp2Stream];
  const session = source.session as Http2Session;
  onTestFinished(() => {
    transport.close();
    session.destroy();
    server.close();
  });
  const call = (path: string): Promise<Buffer> => {
    const method = { path, requestSerialize: unchanged, responseDeserialize: unchanged };
    const limits = { timeoutMs: TIMEOUT_MS };
    const unary = { method, request: Buffer.alloc(0), limits, token: null };
    return sendUnary(client, unary, access.traffic, () => {});
  };
  /** Sends an event in every step, for three times the timeout. */
  const keepBusy = async (onStep?: () => Promise<unknown>): Promise<void> => {
    for (let passedMs = 0; passedMs < 3 * TIMEOUT_MS; passedMs += STEP_MS) {
      source.write(grpcMessage(EVENT_BYTES));
      await Promise.all([once(events, 'data'), onStep?.()]);
      await clock.advance(STEP_MS);
      for (let tick = 0; tick < 3; tick++) await nextTick();
    }
  };
  return { clock, events, access, server, session, source, call, keepBusy };
}

it('times out and cancels a call although small responses and a busy stream share its connection', async () => {
  const { server, call, keepBusy } = await start();
  let failure: unknown;
  call('/hang').catch((error: unknown) => {
    failure = error;
  });
  const [hung] = (await once(server, 'stream')) as [ServerHttp2Stream];
  const closed = once(hung, 'close');
  await keepBusy(() => call('/small'));
  expect(failure).toMatchObject({ details: 'no response in time' });
  await closed;
  expect(hung.rstCode).toBe(constants.NGHTTP2_CANCEL);
});

it('closes no stream from inside a listener, where nghttp2 would corrupt its memory', async () => {
  const { server, access } = await start();
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const session = connectHttp2('http://127.0.0.1', { createConnection: () => socket });
  onTestFinished(() => session.destroy());
  await once(session, 'remoteSettings');
  controlSession(socket, access.traffic);
  session.request({ ':path': '/small' }).on('error', () => {});
  const stream = session.request({ ':path': '/events' });
  await once(stream, 'response');
  stream.close(constants.NGHTTP2_CANCEL);
  expect(stream.closed).toBe(false);
  await nextTick();
  expect(stream.rstCode).toBe(constants.NGHTTP2_CANCEL);
});

it('enlarges the window of its streams only after the first settings were acknowledged', async () => {
  const { server, access } = await start();
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  await once(socket, 'connect');
  const session = connectHttp2('http://127.0.0.1', { createConnection: () => socket });
  onTestFinished(() => session.destroy());
  const settings = vi.spyOn(session, 'settings');
  controlSession(socket, access.traffic);
  session.request({ ':path': '/small' }).on('error', () => {});
  expect(settings).not.toHaveBeenCalled();
  await expect.poll(() => session.localSettings.initialWindowSize).toBe(MAX_WINDOW_BYTES);
});

it('lets a deadline expire beside a busy stream on a connection that the server is draining', async () => {
  const { access, session, keepBusy } = await start();
  session.goaway();
  await keepBusy();
  let isLate = false;
  access.traffic.setDeadline(TIMEOUT_MS, () => {
    isLate = true;
  });
  await keepBusy();
  expect(isLate).toBe(true);
});

it('completes a call on a draining connection although a keepalive ping is due', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { access, events, server, session, source, call } = await start();
  const calling = call('/hang');
  const [stream] = (await once(server, 'stream')) as [ServerHttp2Stream];
  const retired = once(events, 'data');
  session.goaway();
  source.write(grpcMessage(1));
  await retired;
  vi.advanceTimersByTime(access.keepAliveMs);
  await nextTick();
  stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.end(grpcMessage(1));
  expect(await calling).toHaveLength(1);
});

it('keeps a draining connection open until its transfer stops', async () => {
  // grpc-js has its own keepalive timer.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { clock, events, access, session, keepBusy } = await start();
  session.goaway();
  await keepBusy();
  vi.advanceTimersByTime(access.keepAliveMs);
  await keepBusy();
  const failed = once(events, 'error');
  await clock.advance(access.keepAliveMs);
  vi.advanceTimersByTime(access.keepAliveMs);
  expect(await failed).toMatchObject([{ details: 'Connection dropped' }]);
});
