/** An undo on a server whose watches end in every way. It restores its keys, and reports an incomplete check. */

import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Event_EventType } from '#proto/etcd/kv.ts';
import { clusterReplaced } from '#remote/errors.ts';
import { FakeWatchCall, fakeWatches } from '#remote/testing/fake-watches.ts';
import { runBulk } from './bulk-runner.ts';
import { deletedSince } from './deleted-since.ts';
import { remainingWork } from './operation-work.ts';

const NEWEST = 100;
const header = { revision: NEWEST };
const key = Buffer.from('k');
const changes = [{ key, put: null, old: { value: Buffer.from('v'), lease: 0n } }];
const deletion = {
  done: () => [{ entry: 1, revision: 5, steps: [{ changes }] }],
  async [Symbol.asyncDispose]() {},
};

/** Responds to one watch. The server ignores progress requests, as grpc-proxy does. */
type Script = (call: FakeWatchCall) => void;

const quiet: Script = () => {};
const denied: Script = (call) =>
  call.respond({ canceled: true, cancelReason: 'permission denied' });
const rejected: Script = (call) => call.respond({ canceled: true, cancelReason: 'no' });
const compacted: Script = (call) => call.respond({ canceled: true, compactRevision: 50 });
const complete: Script = (call) => {
  const kv = { key: Buffer.from('other'), modRevision: NEWEST };
  call.respond({ events: [{ type: Event_EventType.DELETE, kv }] });
};

/** Each read of the range finds `keysInRange` keys. */
function fakeServer(scripts: Script[], keysInRange: number) {
  const kvs = Array.from({ length: keysInRange }, (_, i) => ({ key: Buffer.from(`k${i}`) }));
  const watches = fakeWatches(() => {
    let watchId = 0;
    const call = new FakeWatchCall(({ requestUnion: request }) => {
      if (request?.$case !== 'createRequest') return;
      call.respond({ header, created: true, watchId: watchId++ });
      if (request.value.startRevision > 0) void setImmediate(call).then(scripts.shift());
    });
    return call;
  });
  const txn = async ({ success }: { success: unknown[] }) => ({
    header,
    succeeded: true,
    responses: success.map(() => ({ response: { $case: 'responseRange', value: { kvs } } })),
  });
  return { ...watches, txn, range: async () => ({ header, count: 1, kvs: [] }) } as never;
}

async function undo(scripts: Script[], keysInRange = 129, tickMs = 50) {
  const [etcd, clock] = [fakeServer(scripts, keysInRange), new FakeClock()];
  const retry = { clock, signal: new AbortController().signal };
  const folder = { open: async () => deletion, all: async () => [] };
  const source = { connection: etcd, folder, retry, policy: {} };
  const operation = { parent: { id: 'b1' }, earlierUndos: [], header: { work: { kind: 'undo' } } };
  const { steps, ...options } = remainingWork(source as never, operation as never);
  const run = runBulk(etcd, steps, { ...retry, ...options });
  while ((await Promise.race([run, setImmediate()])) === undefined) await clock.advance(tickMs);
  const { ended, changed, mayRestoreDeleted, error } = await run;
  expect({ ended, changed, error }).toEqual({ ended: 'done', changed: 1, error: null });
  return mayRestoreDeleted;
}

it.each([
  ['is unproven', [quiet, denied]],
  ['is denied', [denied]],
  ['is rejected', [rejected]],
  ['starts at a compaction', [compacted, complete]],
])('restores the keys, and reports the incomplete check, if the replay %s', async (_, scripts) => {
  expect(await undo(scripts)).toBe(true);
});

it('restores the keys, and reports the incomplete check, if the replay times out', async () => {
  expect(await undo([quiet], 129, 3_600_000)).toBe(true);
});

it('reports nothing if the replay is proven, or if reads of a small range replace it', async () => {
  expect(await undo([complete])).toBeUndefined();
  expect(await undo([quiet, denied], 128)).toBeUndefined();
});

it('fails if the cluster was replaced, because the undo must not write to it', async () => {
  const etcd = { range: () => Promise.reject(clusterReplaced()) };
  const retry = { clock: new FakeClock(), signal: new AbortController().signal };
  await expect(deletedSince(etcd as never, deletion as never, retry)).rejects.toThrow('restored');
});
