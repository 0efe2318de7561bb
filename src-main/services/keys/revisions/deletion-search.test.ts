/** Response orders that real servers produce only by chance. */

import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Clock } from '#base/clock.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { FakeWatchCall, fakeWatches } from '#remote/testing/fake-watches.ts';
import { replayDeletions } from './deletion-search.ts';

const key = Buffer.from('k');
const NEWEST = 9;
const TICK_MS = 50;

/** Starts a replay and opens its watch and fence. `pass` runs one tick, after a stall if `ms` is longer. */
async function opened(progress: 'early' | 'never', distanceFactor = 1) {
  const clock = new FakeClock();
  let stalledMs = 0;
  const stalling: Clock = {
    nowMs: () => clock.nowMs() + stalledMs,
    setTimer: (delayMs, callback) => clock.setTimer(delayMs, callback),
  };
  const pass = async (ms: number) => {
    await setImmediate();
    stalledMs += ms - TICK_MS;
    await clock.advance(TICK_MS);
    await setImmediate();
  };
  const [stream, probe] = [new FakeWatchCall(), new FakeWatchCall()];
  const unopened = [stream, probe];
  const { channel, ...watches } = fakeWatches(() => unopened.shift() as FakeWatchCall);
  channel.allowingForDistance = (ms) => distanceFactor * ms;
  const header = { revision: NEWEST };
  const respond = (response: object) => stream.respond({ header, ...response });
  const etcd = { ...watches, range: async () => ({ header }) };
  const found: unknown[] = [];
  const replayed = replayDeletions(
    etcd as never,
    { key },
    (kv) => found.push({ key: kv.key }),
    {},
    stalling,
  );
  await pass(50);
  // The replay does not wait for the probe, which would cost two round trips.
  expect(unopened).toEqual([]);
  probe.respond({ created: progress === 'never' });
  for (let i = 0; i < (progress === 'never' ? 61 : 1); i++) await pass(50);
  respond({ created: true });
  if (progress === 'early') respond({ watchId: -1 });
  respond({ created: true, watchId: 1 });
  const turn = async (watchId: number, revision = NEWEST) => {
    respond({ created: true, watchId, header: { revision } });
    respond({ canceled: true, watchId, compactRevision: -1 });
    await pass(50);
  };
  return { channel, pass, say: respond, turn, found, replayed };
}

const DELETION = { events: [{ kv: { key, modRevision: 5 } }] };

test('an event-loop stall does not count as the silence of a proxy', async () => {
  const { pass, say, found, replayed } = await opened('never');
  await pass(3_000);
  say(DELETION);
  for (let i = 0; i < 30; i++) await pass(50);
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: false });
  expect(found).toEqual([{ key }]);
});

test('the sync rounds of an old etcd count only once it has all revisions', async () => {
  const { say, turn, found, replayed } = await opened('early');
  for (let id = 2; id < 12; id++) await turn(id, NEWEST - 1);
  for (let id = 12; id < 18; id++) await turn(id);
  say(DELETION);
  await turn(18);
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
  expect(found).toEqual([{ key }]);
});

test('sync rounds in which too many watches catch up do not count', async () => {
  const { say, turn, found, replayed } = await opened('early');
  for (let id = 2; id < 7; id++) await turn(id);
  say({ canceled: true, watchId: 3, compactRevision: -1 });
  for (let id = 7; id < 13; id++) await turn(id);
  say(DELETION);
  await turn(13);
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
  expect(found).toEqual([{ key }]);
});

test('the replay is incomplete if an old etcd stays silent', async () => {
  const { pass, replayed } = await opened('early');
  for (let i = 0; i < 310; i++) await pass(50);
  expect(await replayed).toEqual({ compactedAt: 0, since: NEWEST + 1, isComplete: false });
});

test('the replay does not time out while a large message is arriving', async () => {
  const { channel, pass, say, turn, found, replayed } = await opened('early');
  channel.isTransferring = true;
  await pass(60_000);
  channel.isTransferring = false;
  say(DELETION);
  for (let id = 2; id < 9; id++) await turn(id);
  expect([(await replayed).isComplete, found]).toEqual([true, [{ key }]]);
});

test('a newer etcd that had caught up before the progress request is polled again', async () => {
  const { say, replayed } = await opened('early');
  const cancelReason = 'etcdserver: mvcc: required revision has been compacted';
  say({ created: true, canceled: true, watchId: -1, cancelReason });
  say({ watchId: -1 });
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
});

test('a distant etcd that needs longer to report progress is not taken for a proxy', async () => {
  const { pass, say, replayed } = await opened('never', 4);
  for (let i = 0; i < 30; i++) await pass(50);
  say({ watchId: -1 });
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
});
