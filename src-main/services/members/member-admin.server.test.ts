// @module-tag full
/** Tests adding and removing local etcd members, including an app exit between two steps. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { MemberTable } from '#contract/members/members.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { type NodeDefinition, readDefinition, writeDefinition } from '#supervisor/definition.ts';
import { clientUrl, peerUrl } from '#supervisor/layout.ts';
import type { App } from '../app/app.ts';
import { openApp, TestClient } from '../testing/client.ts';
import { addMember, removeMember } from '../testing/members.ts';

const POLL_MS = 200;
const WAIT_MS = 45_000;
const clusterId = 'dev';

let dir: string;
let app: App;
let client: TestClient;

/** Waits until the member list satisfies `holds`. Calls may fail during an election. */
async function listWhere(holds: (table: MemberTable) => boolean): Promise<MemberTable> {
  const deadline = performance.now() + WAIT_MS;
  let last: unknown;
  while (performance.now() < deadline) {
    try {
      const table = await client.call('members.list', { clusterId });
      if (holds(table)) return table;
      last = table;
    } catch (error) {
      last = error;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error(`the members never were so; last: ${JSON.stringify(last)}`);
}

const voters = (table: MemberTable) => table.members.filter((member) => !member.isLearner);
const allUp = (count: number) => (table: MemberTable) =>
  table.members.length === count &&
  table.members.every((member) => member.isUp) &&
  table.leaderId !== null &&
  table.unsettled.length === 0;

const clusterDir = () => join(dir, 'data', 'clusters', clusterId);
const definition = async () => {
  const found = await readDefinition(clusterDir());
  if (found === null) throw new Error('there is no definition');
  return found;
};

async function open(): Promise<void> {
  app = await openApp(join(dir, 'data'));
  client = new TestClient(app);
}

/** Closes the app, edits the stored node definitions, and reopens the app. */
async function reopenWith(edit: (nodes: NodeDefinition[]) => NodeDefinition[]): Promise<void> {
  await app.close();
  const before = await definition();
  await writeDefinition(clusterDir(), { ...before, nodes: edit(before.nodes) });
  await open();
  await client.call('clusters.start', { clusterId });
}

async function joining(): Promise<NodeDefinition> {
  const { nodes } = await definition();
  const port = Math.max(...nodes.map((node) => node.peerPort)) + 1;
  const ports = { clientPort: port, peerPort: port + 1 };
  return { name: 'n4', ...ports, dataDir: 'nodes/n4/data', joins: true, change: 'adding' };
}

describe.skipIf(!hasEtcd)('member administration of a local cluster', () => {
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-members-'));
    await open();
    await client.createDev();
    await listWhere(allUp(3));
  });
  afterEach(async () => {
    await app?.close();
    await rm(dir, { recursive: true, force: true });
  });

  it('adds a learner, promotes it, and removes a member with its data', async () => {
    const { id, name } = await client.call('members.add', { clusterId });
    expect(name).toBe('n4');
    const grown = await listWhere(allUp(4));
    expect(grown.members.find((member) => member.id === id)).toMatchObject({
      name: 'n4',
      isLearner: true,
      node: 'n4',
    });
    const calls = () => app.clusters.get(clusterId).etcd.endpoints;
    // The learner is excluded, because it rejects most calls.
    expect(calls()).toHaveLength(3);
    await expect(client.call('members.moveLeader', { clusterId, id })).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: 'n4 cannot lead, because it is a learner',
    });
    await expect
      .poll(
        () =>
          client.call('members.promote', { clusterId, id }).then(
            () => true,
            () => false,
          ),
        {
          timeout: WAIT_MS,
        },
      )
      .toBe(true);
    expect(calls()).toHaveLength(4);
    expect(voters(await listWhere((table) => voters(table).length === 4))).toHaveLength(4);

    const gone = grown.members.find((member) => member.name === 'n1');
    await client.call('members.remove', { clusterId, id: gone?.id ?? '', deleteData: true });
    const shrunk = await listWhere(allUp(3));
    expect(shrunk.members.map((member) => member.name)).toEqual(['n2', 'n3', 'n4']);
    expect((await definition()).nodes.map((node) => node.name)).toEqual(['n2', 'n3', 'n4']);
    expect(existsSync(join(clusterDir(), 'nodes', 'n1'))).toBe(false);

    await reopenWith((nodes) => nodes);
    await listWhere(allUp(3));
  });

  it('transfers the leadership in handOver only if the node is the leader', async () => {
    const { members, leaderId } = await listWhere(allUp(3));
    const named = (isLeader: boolean) =>
      members.find(({ id }) => (id === leaderId) === isLeader)?.name ?? '';
    const admin = (await app.clusters.get(clusterId).equipped()).members;
    await admin.handOver(named(false));
    expect((await admin.list()).leaderId).toBe(leaderId);
    await admin.handOver(named(true));
    await listWhere((table) => table.leaderId !== null && table.leaderId !== leaderId);
  });

  it('refuses to remove a member that the quorum needs', async () => {
    await client.call('nodes.kill', { clusterId, node: 'n3' });
    const table = await listWhere((t) => t.members.some((m) => m.name === 'n3' && !m.isUp));
    const n2 = table.members.find((member) => member.name === 'n2')?.id ?? '';
    await expect(client.call('members.remove', { clusterId, id: n2 })).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('1 of 2'),
    });
    expect((await definition()).nodes).toHaveLength(3);
  });

  it('refuses to move the leadership to a member that was killed', async () => {
    const { members, leaderId } = await listWhere(allUp(3));
    const { id = '', name = '' } = members.find((member) => member.id !== leaderId) ?? {};
    await client.call('nodes.kill', { clusterId, node: name });
    await listWhere((table) => table.members.some((one) => one.id === id && !one.isUp));
    await expect(client.call('members.moveLeader', { clusterId, id })).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: `${name} cannot lead, because it makes no progress`,
    });
  });

  it('moves the leadership', async () => {
    const { members, leaderId } = await listWhere(allUp(3));
    const target = members.find((member) => member.id !== leaderId)?.id ?? '';
    await client.call('members.moveLeader', { clusterId, id: target });
    expect((await listWhere((table) => table.leaderId === target)).leaderId).toBe(target);
  });

  it('drops a node that was saved in the definition but never added to the cluster', async () => {
    const node = await joining();
    await reopenWith((nodes) => [...nodes, node]);
    await listWhere(allUp(3));
    expect((await definition()).nodes.map((other) => other.name)).toEqual(['n1', 'n2', 'n3']);
  });

  it('starts a node that was added and never started', async () => {
    const node = await joining();
    const [first] = (await definition()).nodes as [NodeDefinition];
    const etcd = new EtcdConnection([clientUrl(first)]);
    await addMember(etcd, peerUrl(node), 'learner');
    etcd.dispose();
    await reopenWith((nodes) => [...nodes, node]);
    const table = await listWhere(allUp(4));
    expect(table.members.find((member) => member.name === 'n4')?.isLearner).toBe(true);
    expect((await definition()).nodes.some((other) => other.change !== undefined)).toBe(false);
  });

  it('keeps a node whose removal was interrupted, and drops one that the cluster removed', async () => {
    const mark = (name: string) => (nodes: NodeDefinition[]) =>
      nodes.map((node) =>
        node.name === name ? { ...node, change: 'removingWithData' as const } : node,
      );
    await reopenWith(mark('n3'));
    const table = await listWhere(allUp(3));
    expect((await definition()).nodes.some((other) => other.change !== undefined)).toBe(false);

    const [first] = (await definition()).nodes as [NodeDefinition];
    const etcd = new EtcdConnection([clientUrl(first)]);
    const n3 = table.members.find((member) => member.name === 'n3')?.id ?? '';
    await removeMember(etcd, BigInt(`0x${n3}`));
    etcd.dispose();
    await reopenWith(mark('n3'));
    await listWhere(allUp(2));
    expect((await definition()).nodes.map((node) => node.name)).toEqual(['n1', 'n2']);
    expect(existsSync(join(clusterDir(), 'nodes', 'n3'))).toBe(false);
  });
});
