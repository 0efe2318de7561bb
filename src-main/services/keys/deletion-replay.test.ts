import { EventEmitter } from 'node:events';
import { afterEach, expect, test, vi } from 'vitest';
import { replayDeletions } from './deletion-replay.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('a pause of the app is not taken for the silence of an old etcd', async () => {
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
  const say = (response: object) => stream.emit('data', { events: [], ...response });
  const etcd = { range: async () => ({ header: { revision: 9 } }), candidates: () => [{ duplex }] };
  const found: unknown[] = [];
  const key = Buffer.from('k');
  const replayed = replayDeletions(etcd as never, { key }, (kv) => found.push(kv), {});
  await pass(50);
  // It answers questions for progress, and does so before it has caught up.
  say({});
  await pass(50);
  for (const response of [{ created: true }, {}, { created: true, watchId: 1 }]) say(response);
  await pass(3_000);
  say({ events: [{ kv: { key } }] });
  for (let i = 0; i < 30; i++) await pass(50);
  expect(await replayed).toEqual({ compactedAt: 0, isComplete: true });
  expect(found).toEqual([{ key }]);
});
