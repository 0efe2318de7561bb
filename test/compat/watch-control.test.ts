import { expect } from 'vitest';
import { until } from '#base/testing/wait.ts';
import type { WatchResponse } from '#proto/etcd/rpc.ts';
import { compatSuite } from './support/compat.ts';
import { WatchCall, withClients } from './support/grpc.ts';
import { bytes, type DefineCase, grpcCases, prefix } from './support/ops.ts';

compatSuite('watcher lifecycle', [], (compat) => {
  defineIds(grpcCases(compat));
  defineCompaction(grpcCases(compat));
  compat('a progress notification never precedes undelivered events', (target) =>
    withClients(target, async (clients) => {
      const base = await clients.revision();
      const value = Buffer.alloc(20_000, 'v');
      for (let i = 0; i < 300; i++) await clients.put({ key: bytes(`ah/${i % 7}`), value });
      const head = await clients.revision();
      const watch = new WatchCall(clients);
      watch.create({ ...prefix('ah/'), startRevision: base + 1 });
      watch.requestProgress();
      watch.pause();
      watch.requestProgress();
      watch.resume();
      await watch.events(300);
      watch.requestProgress();
      const announced = (one: WatchResponse) => one.watchId === -1;
      const progress = () => watch.received.filter(announced);
      await until('progress at head', () => progress().some((p) => p.header?.revision === head));
      watch.close();
      // etcd got this wrong until 3.5.8, and the reference etcd is older.
      if (target.engine !== 'etcd') {
        let delivered = base;
        for (const response of watch.received) {
          const last = response.events.at(-1)?.kv?.modRevision;
          if (last !== undefined) delivered = last;
          if (announced(response)) expect(response.header?.revision).toBeLessThanOrEqual(delivered);
        }
      }
      return watch.received.flatMap(({ events }) => events).length;
    }),
  );
});

/** Returns a response without its events and its revision, which etcd omits on cancellation. */
function control({ watchId, created, canceled, cancelReason, compactRevision }: WatchResponse) {
  return { watchId, created, canceled, cancelReason, compactRevision };
}

function defineIds(compat: DefineCase): void {
  compat('handles chosen, automatic, duplicate, negative and reused IDs', async (clients) => {
    const watch = new WatchCall(clients);
    const key = bytes('id/a');
    let expected = 0;
    const create = async (watchId: number) => {
      watch.create({ key, watchId });
      await watch.responses(++expected);
    };
    for (const id of [1, 0, 0, 3, 0, 0, 3, 1, -5, -5, 0, 1_000_000_007]) await create(id);
    watch.cancel(3);
    await watch.responses(++expected);
    for (const id of [3, 0, 3]) await create(id);
    watch.cancel(0);
    await watch.responses(++expected);
    await create(0);
    await clients.set('id/a', '1');
    const live = watch.received.filter(({ created, canceled }) => created && !canceled).length - 2;
    await watch.events(live);
    watch.close();
    const ids = watch.received.filter(({ events }) => events.length > 0).map((r) => r.watchId);
    return [watch.received.slice(0, expected).map(control), ids.sort()];
  });

  compat('cancel: unknown IDs and empty requests are ignored', async (clients) => {
    const watch = new WatchCall(clients);
    watch.cancel(5);
    watch.send({});
    watch.create({ key: bytes('ca/a'), watchId: 5 });
    watch.create({ key: bytes('ca/a'), watchId: 6 });
    await watch.responses(2);
    watch.cancel(5);
    watch.cancel(5);
    watch.cancel(-1);
    await watch.responses(3);
    await clients.set('ca/a', '1');
    await watch.events(1);
    watch.close();
    expect(watch.received).toHaveLength(4);
    return watch.received.map((response) => [control(response), response.events]);
  });

  compat('response headers carry the current revision', async (clients) => {
    const watch = new WatchCall(clients);
    await clients.set('he/a', '1');
    watch.create({ key: bytes('he/a'), watchId: 1 });
    await watch.responses(1);
    await clients.set('he/other', '1');
    await clients.set('he/a', '2');
    await watch.responses(2);
    watch.create({ key: bytes('he/a'), watchId: 2, startRevision: 10_000 });
    await watch.responses(3);
    watch.cancel(2);
    await watch.responses(4);
    watch.requestProgress();
    await watch.responses(5);
    watch.close();
    return watch.received;
  });

  compat(
    'progress: each request gets a response, unless there is no watcher',
    async (clients) => {
      const watch = new WatchCall(clients);
      watch.requestProgress();
      watch.create({ key: bytes('pr/a'), watchId: 3 });
      await watch.responses(1);
      watch.requestProgress();
      watch.requestProgress();
      await watch.responses(3);
      await clients.set('pr/other', '1');
      watch.requestProgress();
      await watch.responses(4);
      watch.close();
      return watch.received;
    },
    { currentOnly: true },
  );
}

function defineCompaction(compat: DefineCase): void {
  compat(
    'a compacted start revision is reported once, and another watcher on the stream works',
    async (clients) => {
      for (const value of ['1', '2', '3']) await clients.set('cs/a', value);
      const revision = await clients.revision();
      await clients.compact(revision);
      const watch = new WatchCall(clients);
      watch.create({ key: bytes('cs/a'), watchId: 4, startRevision: revision - 2 });
      await watch.responses(2);
      watch.create({ key: bytes('cs/a'), watchId: 5, startRevision: revision });
      await watch.events(1);
      watch.close();
      return watch.received.map((response) => [control(response), response.events]);
    },
  );

  compat('up-to-date watchers are unaffected by a compaction', async (clients) => {
    const watch = new WatchCall(clients);
    watch.create({ ...prefix('un/'), prevKv: true });
    await watch.responses(1);
    for (let i = 0; i < 20; i++) {
      await clients.set('un/a', `${i}`);
      if (i % 5 === 4) await clients.compact(await clients.revision(), i % 2 === 0);
    }
    const events = await watch.events(20);
    watch.close();
    expect(events.map(({ kv }) => `${kv?.value}`)).toEqual(events.map((_, i) => `${i}`));
    return events.map(({ kv }) => kv);
  });

  compat(
    'a watcher with a future start revision is unaffected by a later compaction',
    async (clients) => {
      const now = await clients.revision();
      const watch = new WatchCall(clients);
      watch.create({ ...prefix('fc/'), startRevision: now + 3 });
      await watch.responses(1);
      for (const value of ['1', '2', '3', '4']) await clients.set('fc/a', value);
      await clients.compact(now + 4);
      await clients.set('fc/a', '5');
      const events = await watch.events(3);
      watch.close();
      return events;
    },
  );
}
