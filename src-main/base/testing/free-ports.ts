import { createServer } from 'node:net';

/**
 * Where tests let servers listen: below the range that Linux and macOS take the ports of outgoing connections from, or
 * one of those could sit on the port of a server that is down for a moment; and apart from the product's own ports.
 */
const FROM = 10_240;
const TO = 20_000;
const MAX_ATTEMPTS = 50;
/** Workers of a test runner that may run at once, each with ports of its own. */
const MAX_WORKERS = 4;

/** Ports that were given out: their servers may be down for a moment, or not up yet. */
const given = new Set<number>();

/**
 * The part of a range of ports that belongs to this worker of the test runner: a port may look free because the server of
 * another worker's test has not bound it yet, or is started anew.
 */
export function ownPorts(from: number, to: number): [from: number, to: number] {
  const { VITEST_POOL_ID, TEST_PARALLEL_INDEX } = process.env;
  const worker = Number(VITEST_POOL_ID ?? TEST_PARALLEL_INDEX ?? 0) % MAX_WORKERS;
  const width = Math.floor((to - from) / MAX_WORKERS);
  return [from + worker * width, from + (worker + 1) * width];
}

/** The first of `count` TCP ports in a row that are free now. Chosen at random: several suites may run at once. */
export async function freeBasePort(count: number): Promise<number> {
  const [from, to] = ownPorts(FROM, TO);
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const base = from + Math.floor(Math.random() * (to - from - count));
    const ports = inARow(base, count);
    if (ports.some((port) => given.has(port))) continue;
    // Before the probes, which take a moment: another test of this process may look, too.
    for (const port of ports) given.add(port);
    const free = await Promise.all(ports.map(isFree));
    if (free.every(Boolean)) return base;
  }
  throw new Error(`no ${count} free ports in a row`);
}

/** TCP ports that are free now. */
export async function freePorts(count: number): Promise<number[]> {
  return inARow(await freeBasePort(count), count);
}

/** host:port at which nobody listens: a port of this worker, or a stranger might. */
export async function closedEndpoint(): Promise<string> {
  return `127.0.0.1:${await freeBasePort(1)}`;
}

function inARow(base: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => base + i);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
      .once('error', () => resolve(false))
      .listen({ host: '127.0.0.1', port }, () => server.close(() => resolve(true)));
  });
}
