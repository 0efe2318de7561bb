// @module-tag integration
import { afterEach, expect, test } from 'vitest';
import { unary } from '../service.ts';
import { Say, serve, stopAll } from '../testing/harness.ts';
import { AcceptThrottle } from './accept-throttle.ts';
import { FrameType } from './frames.ts';
import { ACCEPT_DELAY_MS_PER_OFFENCE, MAX_ACCEPT_DELAY_MS } from './limits.ts';
import { grpcMessage, RawClient } from './testing/raw-client.ts';

afterEach(() => stopAll());

test('the accept delay grows with repeated offences up to a limit, and decays over time', () => {
  let nowMs = 0;
  const throttle = new AcceptThrottle(() => nowMs);
  expect(throttle.waitMs).toBe(0);
  for (let i = 0; i < 3; i++) throttle.onOffence();
  expect(throttle.waitMs).toBe(0);
  for (let i = 0; i < 20; i++) throttle.onOffence();
  const first = throttle.waitMs;
  expect(first).toBeGreaterThan(0);
  nowMs += 500;
  expect(throttle.waitMs).toBeLessThan(first);
  for (let i = 0; i < 10_000; i++) throttle.onOffence();
  expect(throttle.waitMs).toBe(MAX_ACCEPT_DELAY_MS);
  nowMs += 60_000;
  expect(throttle.waitMs).toBe(0);
});

/** Starts an echo server that has disconnected many misbehaving clients, with one client that connected earlier. */
async function restless() {
  const { port, server } = await serve([unary(Say, (text) => Promise.resolve(text))]);
  const early = await RawClient.connect(port);
  await early.ofType(FrameType.SETTINGS);
  for (let i = 0; i < 50; i++) {
    const hostile = await RawClient.connect(port);
    hostile.send(FrameType.DATA, 0, 0);
    await hostile.ofType(FrameType.GOAWAY);
    hostile.socket.destroy();
  }
  return { port, server, early };
}

test('a client that connects after many offenders is delayed and then served', async () => {
  const { port, early } = await restless();
  const startedMs = performance.now();
  const client = await RawClient.connect(port);
  client.request(1, 'good evening');
  expect((await client.response(1)).body).toEqual(grpcMessage('good evening'));
  // Some of the penalty has decayed by now.
  expect(performance.now() - startedMs).toBeGreaterThan(ACCEPT_DELAY_MS_PER_OFFENCE * 4);
  for (const { socket } of [client, early]) socket.destroy();
});

test('stopping the server closes a connection that is still delayed', async () => {
  const { port, server, early } = await restless();
  const client = await RawClient.connect(port);
  early.request(1, 'the newcomer was seen by now');
  await early.response(1);
  early.socket.destroy();
  // The grace period is longer than the test timeout.
  await server.stop(600_000);
  await client.closed;
});
