import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

let cluster: TestCluster;
afterEach(() => cluster.dispose());

const segments = () =>
  readdirSync(join(cluster.at(0).dataDir, 'member', 'wal'))
    .filter((name) => name.endsWith('.wal'))
    .sort();

/** Writes with `lanes` concurrent writers. `acknowledged` records the last number written to each lane's key. */
async function put(lanes: number, count: number, value: string, acknowledged: number[]) {
  await Promise.all(
    Array.from({ length: lanes }, async (_, lane) => {
      for (let i = 0; i < count / lanes; i++) {
        await cluster.at(0).client.put(`lane/${lane}`, `${i} ${value}`);
        acknowledged[lane] = i;
      }
    }),
  );
}

test('old WAL segments are purged during sustained writes', inFull, async () => {
  cluster = await TestCluster.start({ count: 1, flags: ['--snapshot-count', '500'] });
  const begun = segments();
  expect(begun).toHaveLength(1);
  let most = 0;
  // The node retains 500 entries, so it cannot purge a segment in the round that starts the next one.
  const [lanes, value] = [64, 'v'.repeat(16_384)];
  // A segment of 64 MiB holds about 4,000 of these values, so the limit stops short of a third segment.
  for (let count = 0; count < 8_000 && segments().includes(begun[0] as string); count += lanes) {
    await put(lanes, lanes, value, []);
    most = Math.max(most, segments().length);
  }
  await until('the first segment is gone', () => !segments().includes(begun[0] as string));
  expect(most).toBe(2);
  expect(segments()).toHaveLength(1);
});

test('kill -9 while segments are purged loses nothing', inFull, async () => {
  const flags = ['--snapshot-count', '20', '--max-request-bytes', '2000000'];
  cluster = await TestCluster.start({ count: 1, flags });
  const value = 'v'.repeat(1_000_000);
  for (let round = 0; round < 3; round++) {
    const acknowledged: number[] = [];
    const oldest = segments()[0] as string;
    const writing = put(4, 4_000, value, acknowledged).catch(() => 'it was killed');
    // Kills the node mid-purge, as soon as the first segment is removed.
    await until('a purge', () => !segments().includes(oldest));
    await cluster.at(0).kill('SIGKILL');
    expect(await writing).toBe('it was killed');
    expect(acknowledged.length).toBe(4);

    await cluster.at(0).start();
    for (const [lane, last] of acknowledged.entries()) {
      const row = await until('the row', async () => {
        const response = await cluster
          .at(0)
          .client.get(`lane/${lane}`)
          .catch(() => undefined);
        return response?.kvs[0];
      });
      const found = Number(row.value.toString('latin1', 0, 10).split(' ')[0]);
      // One more put may have been written without being acknowledged.
      expect([last, last + 1]).toContain(found);
    }
    // The recovered node must also accept writes.
    await cluster.at(0).client.put('after', String(round));
  }
});
