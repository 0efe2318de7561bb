import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { HashRequest, RequestOp } from '#proto/etcd/rpc.ts';
import { TestCluster } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { compatSuite } from './support/compat.ts';
import { call, failure, type GrpcClients, withClients } from './support/grpc.ts';

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
const put = (key: string, value: string): RequestOp =>
  RequestOp.fromPartial({
    request: { $case: 'requestPut', value: { key: bytes(key), value: bytes(value) } },
  });
const remove = (key: string, end = ''): RequestOp =>
  RequestOp.fromPartial({
    request: { $case: 'requestDeleteRange', value: { key: bytes(key), rangeEnd: bytes(end) } },
  });

/** Returns the hashes at the current revision and at each revision since the compaction. */
async function sums(clients: GrpcClients): Promise<unknown[]> {
  const { header, hash, compactRevision } = await clients.hashKv();
  const revision = header?.revision ?? 0;
  const responses: unknown[] = [{ revision, hash, compactRevision }];
  // Skips the compact revision, which etcd 3.4 rejects and later versions accept.
  for (let at = Math.max(compactRevision + 1, 1); at <= revision; at++) {
    const past = await clients.hashKv(at);
    responses.push({ at, hash: past.hash, of: past.header?.revision });
  }
  return responses;
}

// Both members start empty and receive the same requests, so their hashes must be equal.
compatSuite('HashKV', [], (compat) => {
  compat('matches etcd for an empty store, and rejects a future revision', (target) =>
    withClients(target, async (clients) => [
      await sums(clients),
      await failure(clients.hashKv(99)),
      (await clients.hashKv(-7)).hash,
    ]),
  );

  compat('matches etcd after puts, deletes, transactions and leases', (target) =>
    withClients(target, async (clients) => {
      await clients.grant(0x1234n, 600);
      await clients.set('a', '1');
      await clients.set('a', '2');
      await clients.put({ key: bytes('leased'), value: bytes('x'), lease: 0x1234n });
      await clients.put({ key: bytes('\0\xff'), value: bytes('\0') });
      await clients.set('empty', '');
      await clients.txn({ success: [put('b', '1'), remove('a'), put('c', '1')] });
      await clients.deleteRange({ key: bytes('b'), rangeEnd: bytes('d') });
      await clients.set('big', 'v'.repeat(100_000));
      await clients.set('a', '3');
      return sums(clients);
    }),
  );

  compat('matches etcd after compactions', (target) =>
    withClients(target, async (clients) => {
      const responses: unknown[] = [];
      for (let i = 0; i < 5; i++) {
        await clients.set('a', `round ${i}`);
        await clients.set(`once ${i}`, 'kept');
        await clients.txn({ success: [put('b', `${i}`), remove(`once ${i - 2}`)] });
        await clients.deleteRange({ key: bytes('b') });
        await clients.compact((await clients.revision()) - (i % 3), true);
        responses.push(await sums(clients));
        responses.push(await failure(clients.hashKv(2)));
      }
      return responses;
    }),
  );

  compat('matches etcd after all keys are deleted', (target) =>
    withClients(target, async (clients) => {
      await clients.grant(0x5678n, 600);
      await clients.put({ key: bytes('leased'), value: bytes('y'), lease: 0x5678n });
      await clients.deleteRange({ key: bytes('\0'), rangeEnd: bytes('\0') });
      const deleted = await sums(clients);
      await clients.set('new', '1');
      await clients.compact((await clients.revision()) - 1, true);
      const compacted = await sums(clients);
      await clients.revoke(0x5678n);
      return [deleted, compacted, await sums(clients)];
    }),
  );

  compat('Hash is stable until the next write', (target) =>
    withClients(target, async (clients) => {
      const ask = () =>
        call<{ hash: number }>((...rest) =>
          clients.maintenance.hash(HashRequest.create(), ...rest),
        );
      const { hash } = await ask();
      expect((await ask()).hash).toBe(hash);
      await clients.set('new', '2');
      expect((await ask()).hash).not.toBe(hash);
    }),
  );
});

let cluster: TestCluster | undefined;
afterEach(() => cluster?.dispose());

test(
  'three Raftdeck members have equal hashes at revisions retained by a compaction',
  inFull,
  async () => {
    cluster = await TestCluster.start({ count: 3 });
    const members = cluster.members.map(({ clients }) => clients);
    const [first, second] = members as [GrpcClients, GrpcClients];
    for (let i = 0; i < 40; i++) {
      const ops = Array.from({ length: 100 }, (_, k) => put(`key ${(i * 37 + k) % 900}`, `${i}`));
      await (i % 2 === 0 ? first : second).txn({ success: ops });
    }
    const revision = await first.revision();
    await second.deleteRange({ key: bytes('key 1'), rangeEnd: bytes('key 2') });
    await first.compact(revision - 10);
    const head = await first.revision();
    for (const at of [head, revision, revision - 5]) {
      const responses = await Promise.all(
        members.map((member) =>
          until(`revision ${at}`, async () => {
            const { hash, compactRevision } = await member.hashKv(at).catch(() => ({
              hash: 0,
              compactRevision: 0,
            }));
            // A lagging member has not applied the compaction yet.
            return compactRevision === revision - 10 ? hash : undefined;
          }),
        ),
      );
      expect(new Set(responses).size, `${responses} at ${at}`).toBe(1);
    }
    const other = (await first.hashKv(revision - 5)).hash;
    expect(other).not.toBe((await first.hashKv(revision)).hash);
  },
);
