import { describe, expect, onTestFinished, test } from 'vitest';
import { Cable } from '#services/testing/cable.ts';
import { inFull } from '#test/support/full.ts';
import { hasPostgres, sharedPostgres } from '#test/support/postgres.ts';
import { putRequest } from '../../apply/testing/machine.ts';
import { RETAINED_COMMITS } from '../history-cleaner.ts';
import type { DatabaseNode } from '../node.ts';
import { openNode } from '../testing/nodes.ts';

const put = (node: DatabaseNode, key: string) =>
  node.propose<'put'>({ $case: 'put', value: putRequest({ key, value: 'x' }) });

describe.skipIf(!hasPostgres)('a write whose response is lost', inFull, () => {
  test.each([
    ['is applied once and succeeds if the log still has its commit', 0, 'answered'],
    [
      'is applied once and times out if the log may have dropped its commit',
      RETAINED_COMMITS,
      'Timeout',
    ],
  ])('%s', async (_, turns, expected) => {
    const postgres = await sharedPostgres();
    const url = postgres.database();
    const cable = new Cable(url);
    const far = Object.assign(new URL(url), { port: new URL(await cable.open()).port });
    const [a, b] = [await openNode('a', far.href), await openNode('b', url)];
    onTestFinished(async () => {
      await Promise.all([a.stop(), b.stop()]);
      cable.close();
    });
    const versions = () => postgres.sql("SELECT version FROM live WHERE key = 'once'");
    // After these puts the node has cached the key and assumes it is the only writer, so a write is one statement.
    for (let i = 0; i < 4; i++) await put(a, 'once');
    cable.mute();
    const outcome = put(a, 'once').then(
      () => 'answered',
      ({ code }) => code,
    );
    await expect.poll(versions).toEqual(['5']);
    cable.cut(true);

    postgres.sql(`UPDATE head SET turn = turn + ${turns}`);
    await put(b, 'other');
    const { revision } = await put(b, 'other');
    await b.propose<'compaction'>({ $case: 'compaction', value: { revision, physical: true } });
    await b.reads.compacted(revision);
    cable.heal();
    expect(await outcome).toBe(expected);
    await put(a, 'later');
    expect(versions()).toEqual(['5']);
  });
});
