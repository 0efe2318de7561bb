/** The diagnosis does not read which faults are injected, so it must find each from what the nodes report. */
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import type { CallInput } from '#contract/calls.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { createApp } from '#services/app/app.ts';
import { causesOf } from '#services/diagnosis/testing/recordings.ts';
import { TestClient } from '#services/testing/client.ts';
import { builtNodes } from '../support/built-nodes.ts';
import { folder } from './incidents.ts';

/**
 * The starting nodes can stall this process. The diagnosis then skips its latency checks for the minute during which it
 * keeps those probes, so a finding gets a second minute.
 */
const FINDING_MS = 120_000;

type NodeFaults = CallInput<'faults.set'>['nodes'][number];

interface Lab {
  leader: string;
  /** The first follower by name, and the second. */
  a: string;
  b: string;
  set(faults: NodeFaults): Promise<unknown>;
  act(verb: 'kill' | 'pause', node: string): Promise<unknown>;
}

/** Injects a fault, and resolves with the expected causes. */
export type Fault = (lab: Lab) => Promise<string[]>;

export const links = (peers: string[], fault: object) => peers.map((peer) => ({ peer, ...fault }));

export function testFaults(faults: Record<string, Fault>): void {
  for (const [name, inject] of Object.entries(faults)) {
    test(`names ${name}, and is healthy again afterwards`, () => expectCauses(inject));
  }
}

async function expectCauses(inject: Fault): Promise<void> {
  const app = await createApp({
    dataDir: folder(),
    hostKind: 'browser',
    logger: silentLogger,
    launcher: builtNodes,
  });
  onTestFinished(() => app.close());
  const client = new TestClient(app);
  const clusterId = 'dev';
  await client.call('clusters.createLocal', {
    name: clusterId,
    nodes: 3,
    basePort: await freeBasePort(6),
  });
  const overviews = client.open('cluster.overview', { clusterId }).items;
  const health = () => overviews.at(-1)?.cluster.health;
  await expect.poll(health).toBe('healthy');
  const { leader, nodes, cluster } = overviews.at(-1) ?? expect.unreachable();
  const [a = '', b = ''] = nodes.map((node) => node.name).filter((node) => node !== leader);
  const etcd = new EtcdConnection(cluster.endpoints);
  const writer = setInterval(() => etcd.put({ key: Buffer.from('k') }).catch(() => {}), 200);
  onTestFinished(() => {
    clearInterval(writer);
    etcd.dispose();
  });

  const causes = await inject({
    leader: leader as string,
    a,
    b,
    set: (faults) => client.call('faults.set', { clusterId, nodes: [faults] }),
    act: (verb, node) => client.call(`nodes.${verb}`, { clusterId, node }),
  });
  await expect
    .poll(() => causesOf(overviews.at(-1)?.diagnosis.findings ?? []), { timeout: FINDING_MS })
    .toEqual(causes);
  expect(health()).toBe('degraded');
  await client.call('faults.heal', { clusterId });
  await expect.poll(health, { timeout: 60_000 }).toBe('healthy');
}
