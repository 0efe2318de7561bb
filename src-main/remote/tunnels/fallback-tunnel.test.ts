import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { httpProxy, type TestProxy } from '../testing/proxies.ts';
import { FallbackTunnel } from './fallback-tunnel.ts';

const HOST = '127.0.0.1';
const server = createServer((socket) => socket.end('hello'));
const clock = new FakeClock();
let [openPort, closedPort] = [0, 0];
let proxy: TestProxy;

const fallback = (url = proxy.url) => ({ url, variable: 'http_proxy', isFallback: true });

beforeAll(async () => {
  await once(server.listen(0, HOST), 'listening');
  [openPort, closedPort] = [(server.address() as AddressInfo).port, await freeBasePort(2)];
});
beforeEach(async () => {
  proxy = await httpProxy(new Map([[`${HOST}:${closedPort}`, openPort]]));
});
afterEach(() => proxy.close());
afterAll(() => void server.close());

it('uses a working direct connection, even if the proxy URL is invalid', async () => {
  for (const url of [proxy.url, 'ftp://']) {
    const socket = await new FallbackTunnel(fallback(url), clock).open(HOST, openPort);
    expect(await text(socket)).toBe('hello');
  }
  expect(proxy.asked).toEqual([]);
});

it('uses the proxy if the direct connection is refused', async () => {
  const socket = await new FallbackTunnel(fallback(), clock).open(HOST, closedPort);
  expect(await text(socket)).toBe('hello');
});

it('uses the proxy if the direct connection gets no response, and cancels that attempt', async () => {
  let attempt: AbortSignal | undefined;
  const tunnel = new FallbackTunnel(fallback(), clock, (_host, _port, signal) => {
    attempt = signal;
    return new Promise(() => {});
  });
  const opening = tunnel.open(HOST, closedPort);
  clock.advance(1_000);
  expect(await text(await opening)).toBe('hello');
  expect(attempt?.aborted).toBe(true);
});

it('names both causes and the variable if both routes fail', async () => {
  const opening = new FallbackTunnel(fallback(), clock).open(HOST, closedPort + 1);
  await expect(opening).rejects.toThrow(/ECONNREFUSED.*\(http_proxy\) refused .*403/);
});
