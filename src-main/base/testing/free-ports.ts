import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { systemErrorCode } from '../errors.ts';

/**
 * The ports of test servers. They lie below the ephemeral ranges of Linux and macOS, so that no outgoing connection can
 * take a port between the probe and the bind, or while its server restarts. The product uses another range.
 */
const FROM = 10_240;
const TO = 20_000;
/** Enough to cross a worker's entire range. */
const MAX_ATTEMPTS = 250;
/** Left unused after each block, because a member that the app adds takes the next free ports. */
const SPARE_PORTS = 4;
/** The most workers that a test runner may run concurrently. */
export const MAX_WORKERS = 8;

/** The next port to hand out. Counting up reuses a port only after the worker's entire range. */
let nextPort: number | undefined;

/**
 * Returns this worker's part of a port range. Workers do not share ports, because a port that probes as free may belong
 * to a server that has not bound it yet.
 */
export function ownPorts(from: number, to: number): [from: number, to: number] {
  const { VITEST_POOL_ID, TEST_PARALLEL_INDEX } = process.env;
  const worker = Number(VITEST_POOL_ID ?? TEST_PARALLEL_INDEX ?? 0) % MAX_WORKERS;
  const width = Math.floor((to - from) / MAX_WORKERS);
  return [from + worker * width, from + (worker + 1) * width];
}

/** Returns the first of `count` consecutive TCP ports that are free now. */
export async function freeBasePort(count: number): Promise<number> {
  const [from, to] = ownPorts(FROM, TO);
  // The start is random, because several suites may run concurrently.
  nextPort ??= from + Math.floor(Math.random() * (to - from));
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const base: number = nextPort + count > to ? from : nextPort;
    nextPort = base + count + SPARE_PORTS;
    const free = await Promise.all(inARow(base, count).map(isPortFree));
    if (free.every(Boolean)) return base;
  }
  throw new Error(`no ${count} free ports in a row`);
}

/** TCP ports that are free now. */
export async function freePorts(count: number): Promise<number[]> {
  return inARow(await freeBasePort(count), count);
}

/** Returns a host:port that refuses connections. The port is this worker's, so no other test binds it. */
export async function closedEndpoint(): Promise<string> {
  return `127.0.0.1:${await freeBasePort(1)}`;
}

function inARow(base: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => base + i);
}

/**
 * A port is not free while the supervisor claims it with a UDP socket. A claim outlives its test, and
 * `vi.resetModules` makes this module forget which ports it has handed out.
 */
export async function isPortFree(port: number): Promise<boolean> {
  return (await isUnclaimed(port)) && canListen(port);
}

function isUnclaimed(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    const finish = (result: boolean) => socket.close(() => resolve(result));
    socket.once('error', (error) => finish(systemErrorCode(error) !== 'EADDRINUSE'));
    socket.bind(port, '127.0.0.1', () => finish(true));
  });
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
      .once('error', () => resolve(false))
      .listen({ host: '127.0.0.1', port }, () => server.close(() => resolve(true)));
  });
}
