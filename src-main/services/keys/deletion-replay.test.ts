/** Orders of answers that real servers give only by chance. */
import { EventEmitter } from 'node:events';
import { afterEach, expect, test, vi } from 'vitest';
import { replayDeletions } from './deletion-replay.ts';

const key = Buffer.from('k');
const NEWEST = 9;

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** A replay whose watch and fence are open. Time passes only by `pass`. */
async function opened(progress: 'early' | 'never') {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  const pass = async (ms: number) => {
    now.mockReturnValue(performance.now() + ms);
    await vi.advanceTimersToNextTimerAsync();
  };
  let stream = new EventEmitter();
  const duplex = () => {
    stream = Object.assign(new EventEmitter(), { write() {}, cancel() {} });
    return stream;
  };
  const header = { revision: NEWEST };
  const say = (response: object) =>
    stream.emit('data', { events: [], header, watchId: 0, ...response });
  const etcd = { range: async () => ({ header }), candidates: () => [{ duplex }] };
  const found: unknown[] = [];
  const replayed = replayDeletions(etcd as never, { key }, (kv) => found.push(kv), {});
  await pass(50);
  say({ created: progress === 'never' });
  await pass(progress === 'never' ? 3_001 : 50);
  say({ created: true });
  if (progress === 'early') say({ watchId: -1 });
  say({ created: true, watchId: 1 });
  const turn = async (watchId: number, revision = NEWEST) => {
    say({ created: true, watchId, header: { revision } });
    say({ canceled: true, watchId, compactRevision: -1 });
    await pass(50);
  };
  return { pass, say, turn, found, replayed };
}

const DELETION = { events: [{ kv: { key } }] };

test('a pause of the app is not taken for the silence of a proxy', async () => {
  const { pass, say, found, replayed } = await opened('never');
  await pass(3_000);
  say(DELETION);
  for (let i = 0; i < 30; i++) await pass(50);
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: false });
  expect(found).toEqual([{ key }]);
});

test('the turns of an old etcd count only once it has all revisions', async () => {
  const { say, turn, found, replayed } = await opened('early');
  for (let id = 2; id < 12; id++) await turn(id, NEWEST - 1);
  for (let id = 12; id < 18; id++) await turn(id);
  say(DELETION);
  await turn(18);
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
  expect(found).toEqual([{ key }]);
});

test('turns in which a crowd of watches catches up do not count', async () => {
  const { say, turn, found, replayed } = await opened('early');
  for (let id = 2; id < 7; id++) await turn(id);
  say({ canceled: true, watchId: 3, compactRevision: -1 });
  for (let id = 7; id < 13; id++) await turn(id);
  say(DELETION);
  await turn(13);
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
  expect(found).toEqual([{ key }]);
});

test('an old etcd that stays silent has not told all', async () => {
  const { pass, replayed } = await opened('early');
  for (let i = 0; i < 310; i++) await pass(50);
  expect(await replayed).toEqual({ compactedAt: 0, since: NEWEST + 1, isComplete: false });
});

test('a newer etcd that had caught up before it was asked is asked again', async () => {
  const { say, replayed } = await opened('early');
  const cancelReason = 'etcdserver: mvcc: required revision has been compacted';
  say({ created: true, canceled: true, watchId: -1, cancelReason });
  say({ watchId: -1 });
  expect(await replayed).toEqual({ compactedAt: 0, since: 1, isComplete: true });
});
