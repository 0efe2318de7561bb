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
import { inFull } from '../support/full.ts';
import { folder } from './incidents.ts';

type NodeFaults = CallInput<'faults.set'>['nodes'][number];

interface Lab {
  leader: string;
  /** The first follower by name, and the second. */
  a: string;
  b: string;
  set(faults: NodeFaults): Promise<unknown>;
  act(verb: 'kill' | 'pause', node: string): Promise<unknown>;
}

const CUT = { cutOutgoing: true, cutIncoming: true };
const links = (peers: string[], fault: object) => peers.map((peer) => ({ peer, ...fault }));

/** Each injects a fault, and resolves with the expected causes. */
const FAULTS: Record<string, (lab: Lab) => Promise<string[]>> = {
  'a killed node': ({ act, a }) => act('kill', a).then(() => [`member-down ${a}`]),
  'a paused leader': ({ act, leader }) =>
    act('pause', leader).then(() => [`member-down ${leader}`]),
  'an isolated leader': ({ set, leader, a, b }) =>
    set({ node: leader, links: links([a, b], CUT) }).then(() => [`member-isolated ${leader}`]),
  'a cut between the followers': ({ set, a, b }) =>
    set({ node: a, links: links([b], CUT) }).then(() => [`peer-disconnected ${a}`]),
  'a follower that cannot receive': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { cutIncoming: true }) }).then(() => [
      `member-isolated ${a}`,
    ]),
  'a follower that cannot send': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { cutOutgoing: true }) }).then(() => [
      `peer-disconnected ${a}`,
    ]),
  'a delay': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { delayMs: 200 }) }).then(() => [`slow-peer ${a}`]),
  'a delay between the followers': ({ set, a, b }) =>
    set({ node: a, links: links([b], { delayMs: 200 }) }).then(() => [`slow-peer ${b}`]),
  'packet loss between the followers': ({ set, a, b }) =>
    set({ node: a, links: links([b], { lossPerMille: 300 }) }).then(() => [`slow-peer ${b}`]),
  'packet loss': ({ set, leader, a, b }) =>
    set({ node: a, links: links([leader, b], { lossPerMille: 100 }) }).then(() => [
      `slow-peer ${a}`,
    ]),
  'a slow disk': ({ set, a }) =>
    set({ node: a, links: [], disk: { syncDelayMs: 200 } }).then(() => [`slow-disk ${a}`]),
  'a broken disk': ({ set, a }) =>
    set({ node: a, links: [], disk: { error: 'broken' } }).then(() => [`member-down ${a}`]),
};

for (const [name, inject] of Object.entries(FAULTS)) {
  test(`the overview names ${name}, and is healthy again afterwards`, inFull, async () => {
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
      .poll(() => causesOf(overviews.at(-1)?.diagnosis.findings ?? []), { timeout: 60_000 })
      .toEqual(causes);
    expect(health()).toBe('degraded');
    await client.call('faults.heal', { clusterId });
    await expect.poll(health, { timeout: 60_000 }).toBe('healthy');
  });
}
