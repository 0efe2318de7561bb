import { expect, it, onTestFinished } from 'vitest';
import type { Obstacles } from '#contract/compare/obstacles.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { startMember } from '#test/support/cluster.ts';
import { etcdSource, findObstacles } from './obstacles.ts';

it('reports a key of an etcd cluster that is too large to copy', async () => {
  const member = await startMember('raftdeck');
  onTestFinished(() => member.dispose());
  const etcd = new EtcdConnection([member.address]);
  onTestFinished(() => etcd.dispose());
  const large = Buffer.from('/a/large');
  await member.client.put('/a/large', 'x'.repeat(1.5 * 1024 * 1024 - 200));
  for (const key of ['/a/small', '/b']) await member.client.put(key, 'x');

  const scope = { kind: 'prefix', prefix: Buffer.from('/a/') } as const;
  const { signal } = new AbortController();
  let last: Obstacles | undefined;
  for await (const item of findObstacles(etcdSource(etcd), scope, signal)) last = item;

  const found = { oversized: { count: 1, sample: [large] } };
  expect(last).toEqual({ scanned: 2, total: 2, found, isDone: true });
});
