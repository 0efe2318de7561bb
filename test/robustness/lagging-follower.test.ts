import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

let cluster: TestCluster;
afterEach(() => cluster.dispose());

test('a member that missed compacted log entries catches up from a snapshot', inFull, async () => {
  // A low snapshot count makes the others compact away the entries that the member missed.
  cluster = await TestCluster.start({ count: 3, flags: ['--snapshot-count', '40'] });
  const [first, , lagging] = cluster.members as [TestMember, TestMember, TestMember];
  const put = (key: string, value: string) =>
    until(`put ${key}`, () => first.client.put(key, value, 2_000).catch(() => undefined));
  await put('before', 'old');
  await lagging.kill();
  for (let i = 0; i < 260; i++) await put(`missed/${i}`, `v${i}`);

  lagging.run();
  const local = (key: string) => lagging.client.get(key, true, 1_000).catch(() => undefined);
  await until('the last key is there', async () => (await local('missed/259'))?.kvs[0]);
  // The state is readable while the log's snapshot mark is still being synced.
  const installed = () => lagging.log.includes('snapshot installed') || undefined;
  await until('the follower installs a snapshot', installed);
  for (let i = 0; i < 260; i++) {
    expect((await local(`missed/${i}`))?.kvs[0]?.value.toString()).toBe(`v${i}`);
  }
  expect((await local('before'))?.kvs[0]?.value.toString()).toBe('old');
});
