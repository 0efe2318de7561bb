import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

let cluster: TestCluster;
afterEach(() => cluster.dispose());

const MIB = 1024 * 1024;

test(
  'a short --auto-compaction-retention compacts the history and keeps current values',
  inFull,
  async () => {
    const retentionMs = 2_000;
    const flags = [
      '--auto-compaction-mode=periodic',
      `--auto-compaction-retention=${retentionMs}ms`,
    ];
    cluster = await TestCluster.start({ count: 3, flags });
    const client = cluster.at(0).client;
    const begun = performance.now();
    for (let i = 0; i < 20; i++) await client.put('key', `v${i}`);
    const old = (await client.put('key', 'last')).header?.revision ?? 0;
    const refused = await until('the history is compacted', () =>
      client.at('key', old - 5).then(
        ({ kvs }) => void expect(kvs[0]?.value.toString()).toBe('v15'),
        (error: unknown) => error,
      ),
    );
    expect(performance.now() - begun).toBeGreaterThan(retentionMs);
    expect(refused).toMatchObject({
      code: status.OUT_OF_RANGE,
      details: 'etcdserver: mvcc: required revision has been compacted',
    });
    for (const i of [0, 1, 2]) {
      expect((await cluster.at(i).client.get('key')).kvs[0]?.value.toString()).toBe('last');
    }
  },
);

test('defragmentation frees disk space while reads and writes continue', inFull, async () => {
  cluster = await TestCluster.start({ count: 1, flags: ['--max-request-bytes', String(2 * MIB)] });
  const client = cluster.at(0).client;
  const value = 'v'.repeat(MIB);
  let revision = 0;
  for (let i = 0; i < 240; i++) {
    const { header } = await client.put(`key/${i % 80}`, `${i} ${value}`);
    revision = header?.revision ?? 0;
  }
  await client.put('small', 'v');
  await client.compact(revision);
  const stateDir = join(cluster.at(0).dataDir, 'member', 'state');
  const files = () => readdirSync(stateDir).filter((name) => name.endsWith('.mdb'));
  const bytes = () => files().reduce((sum, name) => sum + statSync(join(stateDir, name)).size, 0);
  const before = await until('the history is on disk', () =>
    bytes() > 200 * MIB ? bytes() : undefined,
  );

  let isRunning = true;
  const completed = { linearizable: 0, serializable: 0, put: 0 };
  const loop = async (kind: keyof typeof completed, call: () => Promise<unknown>) => {
    while (isRunning) {
      await call();
      completed[kind]++;
    }
  };
  const loops = [
    loop('linearizable', () => client.get('small')),
    loop('serializable', () => client.get('small', true)),
    loop('put', () => client.put('other', 'v')),
  ];
  const defragmented = client.defragment();
  await until('the copy is being written', () => files().length === 2 || undefined);
  const seen = { ...completed };
  await defragmented;
  const after = { ...completed };
  isRunning = false;
  await Promise.all(loops);

  for (const kind of ['linearizable', 'serializable', 'put'] as const) {
    expect(after[kind] - seen[kind]).toBeGreaterThan(5);
  }
  expect(files()).toHaveLength(1);
  expect(bytes()).toBeLessThan(before / 2);
  expect((await client.get('key/79')).kvs[0]?.value.toString()).toBe(`239 ${value}`);
  const { dbSize, dbSizeInUse } = await client.status();
  expect(dbSize).toBeLessThan(before / 2);
  expect(dbSizeInUse).toBeGreaterThan(79 * MIB);
});
