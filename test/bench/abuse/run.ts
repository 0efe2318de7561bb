import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '#base/errors.ts';
import type { Address } from '../client/call.ts';
import { Cluster, type Engine } from '../cluster.ts';
import type { LoadGenerator } from '../load-generator.ts';
import type { Operation } from '../loads.ts';
import { Histogram } from '../measure/histogram.ts';
import { ATTACKS } from './attacks.ts';

const KEYS = 10_000;
/** The time an attack needs to reach full strength. */
const RISE_MS = 500;
const SAMPLE_MS = 50;
/** How long a client may wait past the end of a measurement before it counts as having no response. */
const PATIENCE_MS = 10_000;

export interface AbuseScale {
  warmupMs: number;
  durationMs: number;
}

/** The latencies of a well-behaved client, or the error message if its calls failed. */
export type Seen = { p50Ms: number; p99Ms: number } | string;

/** The result of one attack: the well-behaved client's latencies before and during it, and the node's memory. */
export interface Abuse {
  title: string;
  operations: { operation: Operation; before: Seen; during: Seen }[];
  memoryBeforeMib: number;
  /** Peak memory during the attack. */
  memoryMib: number;
}

export interface AbusePlan {
  engine: Engine;
  generator: LoadGenerator;
  scale: AbuseScale;
  wants: (id: string) => boolean;
  say: (line: string) => void;
}

/** Measures a client that puts or reads keys sequentially while the node is attacked. Each attack gets a new node. */
export async function runAbuse(plan: AbusePlan): Promise<Abuse[]> {
  const seen: Abuse[] = [];
  for (const [name, { title }] of Object.entries(ATTACKS)) {
    if (!plan.wants(name)) continue;
    const cluster = await Cluster.start(plan.engine, 1);
    try {
      const one = await attacked(plan, cluster, name, title);
      plan.say(`${name}: ${JSON.stringify(one)}`);
      seen.push(one);
    } finally {
      await cluster.destroy();
    }
  }
  return seen;
}

async function attacked(
  { generator, scale }: AbusePlan,
  cluster: Cluster,
  name: string,
  title: string,
): Promise<Abuse> {
  const address = await cluster.leader();
  await generator.run({ kind: 'fill', address, keys: KEYS, rounds: 1 });
  const ask = (operation: Operation) => innocent(generator, scale, address, operation);
  const before = { put: await ask('put'), range: await ask('range') };
  const memoryBeforeMib = cluster.residentMib();
  let memoryMib = memoryBeforeMib;
  const watch = setInterval(() => {
    const now = cluster.residentMib();
    if (now > memoryMib) memoryMib = now;
  }, SAMPLE_MS);
  const attacker = await begin(name, address);
  try {
    await sleep(RISE_MS);
    const during = { put: await ask('put'), range: await ask('range') };
    const operations = (['put', 'range'] as const).map((operation) => ({
      operation,
      before: before[operation],
      during: during[operation],
    }));
    return { title, operations, memoryBeforeMib, memoryMib };
  } finally {
    clearInterval(watch);
    attacker.kill('SIGKILL');
    await once(attacker, 'exit');
  }
}

async function begin(name: string, address: Address): Promise<ChildProcess> {
  const attacker = fork(join(import.meta.dirname, 'attacker.js'));
  attacker.send({ name, address });
  await new Promise<void>((resolve, reject) => {
    attacker.once('message', () => resolve());
    attacker.once('exit', () => reject(new Error('the attacker died')));
  });
  return attacker;
}

async function innocent(
  generator: LoadGenerator,
  { warmupMs, durationMs }: AbuseScale,
  address: Address,
  operation: Operation,
): Promise<Seen> {
  const shape = { clients: 1, connections: 1, keys: KEYS, spanKeys: 1, seed: 1 };
  const times = { warmupMs, durationMs };
  try {
    const waited = sleep(warmupMs + durationMs + PATIENCE_MS, 'no answer', { ref: false });
    const result = await Promise.race([
      generator.run({ kind: 'closedLoop', operation, addresses: [address], ...shape, ...times }),
      waited,
    ]);
    if (typeof result === 'string') return result;
    const latencies = new Histogram(result.buckets);
    return { p50Ms: latencies.percentile(0.5), p99Ms: latencies.percentile(0.99) };
  } catch (error) {
    return errorMessage(error);
  }
}
