// @module-tag full
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { type Engine, startMember, type TestMember } from '../support/cluster.ts';
import { has } from '../support/programs/find.ts';
import { etcdWanted } from './support/compat.ts';
import { EtcdctlSession } from './support/etcdctl.ts';
import { withClients } from './support/grpc.ts';
import { del, prefix, put } from './support/ops.ts';

const PAIRS: [Engine, Engine][] = [
  ['raftdeck', 'raftdeck'],
  ['raftdeck', 'etcd'],
  ['etcd', 'raftdeck'],
];

/** More than etcdctl's batch size of 1,000. */
const KEYS = 1_200;
/** etcdctl puts the keys sequentially, and each put is synced. */
const COPY_MS = 100_000;

/** Returns the keys and values under a prefix, with the prefix removed. */
async function under(target: TestMember, at: string): Promise<Record<string, string>> {
  const { kvs } = await withClients(target, (clients) => clients.range(prefix(at)));
  return Object.fromEntries(
    kvs.map(({ key, value }) => [
      key.toString('latin1').slice(at.length),
      value.toString('latin1'),
    ]),
  );
}

async function countUnder(target: TestMember, at: string): Promise<number> {
  const range = { ...prefix(at), countOnly: true };
  return (await withClients(target, (clients) => clients.range(range))).count;
}

for (const [from, to] of PAIRS)
  describe.runIf(has('etcdctl')).concurrent(`etcdctl make-mirror from ${from} to ${to}`, () => {
    const possible = etcdWanted || (from === 'raftdeck' && to === 'raftdeck');
    let source: TestMember;
    let copy: TestMember;
    beforeAll(async () => {
      if (!possible) return;
      source = await startMember(from);
      copy = await startMember(to);
    });
    afterAll(async () => {
      await source?.dispose();
      await copy?.dispose();
    });

    test.runIf(possible)(
      'copies existing keys, then mirrors puts, deletes and transactions',
      async () => {
        await withClients(source, async (clients) => {
          for (let i = 0; i < KEYS; i += 100) {
            const success = Array.from({ length: 100 }, (_, j) => put(`mi/${i + j}`, `v${i + j}`));
            await clients.txn({ success });
          }
          await clients.set('other/a', 'stays');
        });
        const args = ['make-mirror', '--prefix', 'mi/', '--dest-prefix', 'copy/', copy.address];
        const mirror = new EtcdctlSession(source, args);
        const same = async () => {
          // Compares counts first, because repeatedly reading all keys would slow down the copy.
          const [there, here] = [await countUnder(source, 'mi/'), await countUnder(copy, 'copy/')];
          if (there !== here) return undefined;
          const [theirs, ours] = [await under(source, 'mi/'), await under(copy, 'copy/')];
          return JSON.stringify(theirs) === JSON.stringify(ours) || undefined;
        };
        await until('the copy has all', same, COPY_MS);
        await withClients(source, async (clients) => {
          await clients.set('mi/new', 'new');
          // etcdctl copies a revision as one transaction, so a revision can change at most 128 keys.
          await clients.deleteRange({
            key: Buffer.from('mi/11'),
            rangeEnd: Buffer.from('mi/12'),
          });
          await clients.txn({
            success: [put('mi/2', 'changed'), del('mi/3'), put('mi/\xff\0', '\xfe')],
          });
        });
        await until('the copy follows', same);
        const copied = await under(copy, 'copy/');
        expect(Object.keys(copied)).toHaveLength(KEYS - 111 - 1 + 2);
        expect(copied).toMatchObject({ new: 'new', 2: 'changed', '\xff\0': '\xfe' });
        expect(await under(copy, 'other/')).toEqual({});
        await mirror.stop();
      },
    );
  });
