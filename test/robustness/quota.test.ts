import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { AlarmType, type RequestOp } from '#proto/etcd/rpc.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

let cluster: TestCluster;
afterEach(() => cluster.dispose());

const ALL = [0, 1, 2];
const QUOTA_BYTES = 16 * 1024 * 1024;
const NO_SPACE = {
  code: status.RESOURCE_EXHAUSTED,
  details: 'etcdserver: mvcc: database space exceeded',
};

const op = {
  put: (key: string): RequestOp =>
    ({
      request: { $case: 'requestPut', value: { key: Buffer.from(key), value: Buffer.from('v') } },
    }) as RequestOp,
  range: (key: string): RequestOp =>
    ({ request: { $case: 'requestRange', value: { key: Buffer.from(key) } } }) as RequestOp,
  remove: (key: string): RequestOp =>
    ({ request: { $case: 'requestDeleteRange', value: { key: Buffer.from(key) } } }) as RequestOp,
};

/** The data that must survive every fault. */
const expected = new Map<string, string>();

/** Writes 64 KiB values to 40 keys until the quota is exceeded, so most of the data is history. */
async function fill(): Promise<void> {
  for (let i = 0; ; i++) {
    const key = `fill/${i % 40}`;
    const value = `${i} `.padEnd(65_536, 'x');
    try {
      await cluster.at(i % 3).client.put(key, value);
    } catch (error) {
      expect(error).toMatchObject(NO_SPACE);
      return;
    }
    expected.set(key, value);
    expect(i).toBeLessThan(1_000);
  }
}

/** Kills all three members with SIGKILL and restarts them. */
async function crash(): Promise<void> {
  await cluster.kill();
  await cluster.start();
  for (const i of ALL)
    await until('the member serves requests', () =>
      cluster
        .at(i)
        .client.get('x')
        .catch(() => undefined),
    );
}

/** Checks that every member rejects operations that grow the state, and serves all others. */
async function expectFull(): Promise<void> {
  for (const i of ALL) {
    const client = cluster.at(i).client;
    expect(await client.alarms()).toContainEqual(
      expect.objectContaining({ alarm: AlarmType.NOSPACE }),
    );
    await expect(client.put('more', 'v')).rejects.toMatchObject(NO_SPACE);
    await expect(client.txn({ success: [op.put('more')] })).rejects.toMatchObject(NO_SPACE);
    const failure = [op.range('fill/0'), op.put('more')];
    await expect(client.txn({ failure })).rejects.toMatchObject(NO_SPACE);
    await expect(client.grant(60)).rejects.toMatchObject(NO_SPACE);

    expect((await client.get('fill/0')).kvs[0]?.value.toString()).toBe(expected.get('fill/0'));
    expect((await client.get('fill/0', true)).kvs).toHaveLength(1);
    const success = [op.range('fill/1'), op.remove(`fill/${i + 30}`)];
    expect((await client.txn({ success })).responses).toHaveLength(2);
    expected.delete(`fill/${i + 30}`);
    await client.delete(`fill/${i + 35}`);
    expected.delete(`fill/${i + 35}`);
  }
}

async function expectData(): Promise<void> {
  const revision = (await cluster.at(0).client.get('x')).header?.revision;
  for (const i of ALL) {
    await until('the member catches up', async () => {
      const { header } = await cluster.at(i).client.get('x', true);
      return header?.revision === revision || undefined;
    });
    expect(await cluster.at(i).client.local('fill/')).toEqual(expected);
  }
}

const stateFiles = (i: number) =>
  readdirSync(join(cluster.at(i).dataDir, 'member', 'state')).filter((name) =>
    name.endsWith('.mdb'),
  );

const fileBytes = (i: number) => {
  const dir = join(cluster.at(i).dataDir, 'member', 'state');
  return stateFiles(i).reduce((sum, name) => sum + statSync(join(dir, name)).size, 0);
};

test(
  'a cluster over its quota raises NOSPACE, keeps its data across crashes, and can be recovered',
  inFull,
  async () => {
    expected.clear();
    cluster = await TestCluster.start({
      count: 3,
      flags: ['--quota-backend-bytes', String(QUOTA_BYTES)],
    });
    await fill();
    await expectFull();
    await crash();
    await expectFull();
    await expectData();

    // If the alarm is disarmed without freeing space, a put that does not fit raises it again. File sizes differ
    // between members, so a few puts may still fit on this one.
    await cluster.at(0).client.disarm();
    await until('the alarm is back', async () => {
      await cluster
        .at(0)
        .client.put('more', 'v'.repeat(65_536))
        .catch(() => undefined);
      return (await cluster.at(1).client.alarms()).length > 0 || undefined;
    });

    const { header } = await cluster.at(0).client.get('x');
    await cluster.at(1).client.compact(header?.revision ?? 0, false);
    await crash();
    await expectFull();
    await expectData();
    await expect(cluster.at(2).client.compact(header?.revision ?? 0)).rejects.toMatchObject({
      details: 'etcdserver: mvcc: required revision has been compacted',
    });

    for (const i of ALL) expect(fileBytes(i)).toBeGreaterThan(QUOTA_BYTES * 0.8);
    // Kills the members as soon as the defragmented copy starts to be written.
    const running = ALL.map((i) =>
      cluster
        .at(i)
        .client.defragment()
        .catch(() => 'killed'),
    );
    await until('a copy', () => ALL.some((i) => stateFiles(i).length > 1) || undefined);
    await crash();
    await Promise.all(running);
    await expectData();
    await expectFull();

    for (const i of ALL) await cluster.at(i).client.defragment();
    for (const i of ALL) {
      expect(stateFiles(i)).toHaveLength(1);
      expect(fileBytes(i)).toBeLessThan(QUOTA_BYTES / 2);
    }
    await crash();
    await expectFull();
    await expectData();

    await cluster.at(2).client.disarm();
    for (const i of ALL) {
      expect(await cluster.at(i).client.alarms()).toEqual([]);
      await cluster.at(i).client.put(`fill/after${i}`, 'v');
      expected.set(`fill/after${i}`, 'v');
      await cluster.at(i).client.grant(60);
    }
    await crash();
    await expectData();
    for (const i of ALL) expect(await cluster.at(i).client.alarms()).toEqual([]);
  },
);
