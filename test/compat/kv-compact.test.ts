import { status } from '@grpc/grpc-js';
import { expect } from 'vitest';
import { Event_EventType } from '#proto/etcd/kv.ts';
import { compatSuite } from './support/compat.ts';
import { failure, type GrpcClients, outcome, WatchCall, withClients } from './support/grpc.ts';
import { bytes, type DefineCase, get, grpcCases, prefix, put } from './support/ops.ts';

// This needs its own suite, because it requires a store that has never been compacted.
compatSuite('the first compaction', [], (compat) => {
  grpcCases(compat)('accepts revision 0 once, and rejects a negative revision', async (clients) => {
    const at = (revision: number) =>
      clients.txn({ success: [get('no/a', '', { revision }), put('no/b')] });
    await clients.set('no/a', '1');
    const responses: unknown[] = [];
    responses.push(await failure(clients.compact(-1)));
    responses.push(await failure(at(-2)));
    responses.push(await at(-1));
    responses.push(await clients.compact(0));
    responses.push(await failure(clients.compact(0)));
    responses.push(await failure(clients.compact(0, true)));
    responses.push(await failure(at(-1)));
    responses.push(await clients.range({ key: bytes('no/a'), revision: 1 }));
    responses.push(await clients.range({ key: bytes('no/a'), revision: -3 }));
    responses.push(await clients.compact(1, true));
    responses.push(await clients.range({ key: bytes('no/a'), revision: 1 }));
    return responses;
  });
});

compatSuite(
  'compaction over gRPC',
  [],
  (compat) => {
    defineResponses(grpcCases(compat));
    defineReads(grpcCases(compat));
    compat('keeps a tombstone at the compact revision for watchers that start there', (target) =>
      withClients(target, async (clients) => {
        await clients.set('to/a', '1');
        const { header } = await clients.deleteRange({ key: bytes('to/a') });
        const revision = header?.revision as number;
        await clients.compact(revision, true);
        const events = await eventsFrom(clients, 'to/', revision);
        const at = await clients.range({ key: bytes('to/a'), revision });
        // etcd keeps this deletion since 3.5.16, but the reference etcd is older.
        if (target.engine !== 'etcd') {
          expect(events).toMatchObject([
            { type: Event_EventType.DELETE, kv: { modRevision: revision } },
            { type: Event_EventType.PUT },
          ]);
          await clients.compact(revision + 1, true);
          expect(await eventsFrom(clients, 'to/', revision + 1)).toHaveLength(2);
        }
        return [at.count, at.kvs];
      }),
    );
  },
  { onDatabase: true },
);

/** Returns the events of a prefix watch from `startRevision`, up to a marker put. */
async function eventsFrom(clients: GrpcClients, at: string, startRevision: number) {
  const watch = new WatchCall(clients);
  const value = { ...prefix(at), startRevision };
  watch.send({ requestUnion: { $case: 'createRequest', value } });
  await watch.responses(1);
  const { header } = await clients.put({ key: bytes(`${at}last`) });
  const newest = () => watch.received.flatMap(({ events }) => events).at(-1)?.kv?.modRevision;
  for (let count = 1; newest() !== header?.revision; count++) await watch.events(count);
  watch.close();
  return watch.received.flatMap(({ events }) => events);
}

const COMPACTED = {
  code: status.OUT_OF_RANGE,
  message: 'etcdserver: mvcc: required revision has been compacted',
};
const FUTURE = {
  code: status.OUT_OF_RANGE,
  message: 'etcdserver: mvcc: required revision is a future revision',
};

function defineResponses(compat: DefineCase): void {
  compat('rejects a repeated, older, future, zero or negative revision', async (clients) => {
    for (const value of ['1', '2', '3', '4', '5']) await clients.set('an/a', value);
    const now = await clients.revision();
    const responses: unknown[] = [];
    for (const physical of [false, true]) {
      const at = now - (physical ? 1 : 3);
      responses.push(await clients.compact(at, physical));
      for (const revision of [at, at - 1, 1, 0, -1, now + 1, now + 1_000_000]) {
        responses.push(await failure(clients.compact(revision, physical)));
      }
    }
    responses.push(await clients.compact(now, true));
    responses.push(await failure(clients.compact(now)));
    responses.push(await clients.range({ key: bytes('an/a') }));
    return responses;
  });

  compat('keeps the current revision after all keys are deleted and compacted', async (clients) => {
    await clients.set('al/a', '1');
    await clients.deleteRange({ key: bytes('\0'), rangeEnd: bytes('\0') });
    const now = await clients.revision();
    await clients.compact(now, true);
    const responses = [await clients.range({ key: bytes('\0'), rangeEnd: bytes('\0') })];
    expect(responses[0]?.header?.revision).toBe(now);
    await clients.set('al/b', '1');
    responses.push(await clients.range({ key: bytes('al/b') }));
    return responses;
  });
}

function defineReads(compat: DefineCase): void {
  compat(
    'rejects reads of compacted and future revisions, alone and in transactions',
    async (clients) => {
      for (const key of ['b', 'a', 'c', 'a']) await clients.set(`re/${key}`, key);
      await clients.deleteRange({ key: bytes('re/b') });
      await clients.set('re/d', 'd');
      const now = await clients.revision();
      const compacted = now - 2;
      await clients.compact(compacted, true);
      const responses: unknown[] = [];
      for (const revision of [compacted - 1, compacted, compacted + 1, now, now + 100]) {
        for (const request of [
          () => clients.range({ ...prefix('re/'), revision }),
          () => clients.range({ ...prefix('re/'), revision, serializable: true, countOnly: true }),
          () => clients.range({ key: bytes('re/b'), revision, keysOnly: true }),
          () => clients.txn({ success: [get('re/a', '', { revision })] }),
          () => clients.txn({ success: [put('re/x', 'x'), get('re/a', '', { revision })] }),
          () => clients.txn({ success: [get('re/', 're0', { revision }), put('re/y', 'y')] }),
        ]) {
          responses.push(await outcome(request()));
        }
      }
      expect(responses.slice(0, 6)).toEqual(Array(6).fill(COMPACTED));
      expect(responses.slice(-6)).toEqual(Array(6).fill(FUTURE));
      responses.push(await clients.range({ ...prefix('re/') }));
      return responses;
    },
  );

  compat(
    'removes overwritten versions, and keeps the latest version of every key',
    async (clients) => {
      await clients.set('ol/kept', 'old');
      for (const value of ['1', '2', '3']) await clients.set('ol/a', value);
      const now = await clients.revision();
      await clients.compact(now, true);
      return [
        await clients.range({ ...prefix('ol/'), revision: now }),
        await eventsFrom(clients, 'ol/', now),
        await failure(clients.range({ key: bytes('ol/kept'), revision: now - 1 })),
      ];
    },
  );

  compat('omits the previous value of an event once that value is compacted', async (clients) => {
    for (const value of ['1', '2', '3']) await clients.set('pv/a', value);
    const now = await clients.revision();
    await clients.compact(now - 1, true);
    const watch = new WatchCall(clients);
    const value = { ...prefix('pv/'), startRevision: now - 1, prevKv: true };
    watch.send({ requestUnion: { $case: 'createRequest', value } });
    const events = await watch.events(2);
    watch.close();
    expect(events.map(({ prevKv }) => prevKv?.value.toString())).toEqual([undefined, '2']);
    return events;
  });
}
