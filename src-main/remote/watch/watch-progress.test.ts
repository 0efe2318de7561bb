import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { WatchResponse } from '#proto/etcd/rpc.ts';
import {
  PROGRESS_INTERVAL_MS,
  ProgressRequests,
  SILENT_INTERVALS,
  SYNC_ROUND_MS,
} from './watch-progress.ts';

const progress = (revision: number) =>
  WatchResponse.fromPartial({ watchId: -1, header: { revision } });
const EVENT = WatchResponse.fromPartial({ events: [{ kv: { modRevision: 7 } }] });
const probe = (created: boolean, canceled: boolean) =>
  WatchResponse.fromPartial({ watchId: 4, created, canceled, cancelReason: 'expired' });

async function scene(mayOvertake: boolean) {
  const clock = new FakeClock();
  const sent: (string | undefined)[] = [];
  const reached: number[] = [];
  const stream = { isPaused: false, timeouts: 0, rejections: [] as string[] };
  const requests = new ProgressRequests(
    {
      key: Buffer.from('k'),
      watchId: 0,
      send: (request) => void sent.push(request.requestUnion?.$case),
      isPaused: () => stream.isPaused,
      mayOvertake: async () => mayOvertake,
      isAhead: (revision) => revision > 5,
      onProgress: (revision) => void reached.push(revision),
      onRejected: (reason) => void stream.rejections.push(reason),
      onSuspended() {},
      expectResponse() {
        stream.timeouts += 1;
        return () => {
          stream.timeouts -= 1;
        };
      },
    },
    clock,
  );
  await requests.request();
  const confirmation = [
    () => requests.take(progress(9)),
    () => clock.advance(SYNC_ROUND_MS),
    () => requests.take(probe(true, false)),
    () => requests.take(probe(false, true)),
    () => requests.take(progress(12)),
  ];
  const passIntervals = async (count: number) => {
    for (let i = 0; i < count; i++) await clock.advance(PROGRESS_INTERVAL_MS);
  };
  return { requests, clock, stream, sent, reached, confirmation, passIntervals };
}

it('accepts the response of a current version immediately', async () => {
  const { requests, reached } = await scene(false);
  expect(requests.take(progress(9))).toBe(true);
  expect(reached).toEqual([9]);
});

it("accepts only the first of an old version's responses, once it is confirmed", async () => {
  const { sent, reached, confirmation } = await scene(true);
  for (const step of confirmation) {
    expect(reached).toEqual([]);
    await step();
  }
  expect(reached).toEqual([9]);
  expect(sent).toEqual(['progressRequest', 'createRequest', 'cancelRequest', 'progressRequest']);
});

it.each([1, 2, 3, 4])('discards a response if an event arrives before step %i', async (at) => {
  const { requests, reached, confirmation } = await scene(true);
  for (const [i, step] of confirmation.entries()) {
    if (i === at) expect(requests.take(EVENT)).toBe(false);
    await step();
  }
  expect(reached).toEqual([]);
});

it('confirms nothing if the probe is rejected, reports that, and can start again', async () => {
  const { requests, clock, stream, sent, reached } = await scene(true);
  requests.take(progress(9));
  await clock.advance(SYNC_ROUND_MS);
  requests.take(probe(true, true));
  await requests.request();
  requests.take(progress(9));
  expect([reached, stream.rejections, sent.at(-1)]).toEqual([[], ['expired'], 'progressRequest']);
});

it('requests progress in every interval, and sends no probe while the cluster is idle', async () => {
  const { requests, sent, passIntervals } = await scene(true);
  for (let i = 0; i < 5; i++) {
    requests.take(progress(5));
    await passIntervals(1);
  }
  expect(sent).toEqual(Array(6).fill('progressRequest'));
});

it('probes a stream whose server ignores progress requests, and times the response', async () => {
  const { requests, stream, sent, reached, passIntervals } = await scene(false);
  for (let round = 1; round <= 2; round++) {
    await passIntervals(SILENT_INTERVALS);
    expect([sent.at(-1), stream.timeouts]).toEqual(['createRequest', 1]);
    expect(requests.take(probe(true, false))).toBe(true);
    expect([sent.at(-1), stream.timeouts]).toEqual(['cancelRequest', 0]);
    expect(requests.take(probe(false, true))).toBe(true);
  }
  expect(reached).toEqual([]);
});

it("ignores a probe's events, which kine does not filter", async () => {
  const { requests } = await scene(false);
  expect(requests.take({ ...EVENT, watchId: 4 })).toBe(true);
});

it("leaves the cancellation of the stream's own watch to the caller", async () => {
  const { requests } = await scene(false);
  const compacted = WatchResponse.fromPartial({ watchId: 0, canceled: true, compactRevision: 9 });
  expect(requests.take(compacted)).toBe(false);
});

it('sends and expects nothing while the stream is paused, or after dispose()', async () => {
  const { requests, stream, sent, passIntervals } = await scene(false);
  await passIntervals(SILENT_INTERVALS);
  const before = sent.length;
  stream.isPaused = true;
  await passIntervals(2 * SILENT_INTERVALS);
  stream.isPaused = false;
  requests.dispose();
  await passIntervals(2 * SILENT_INTERVALS);
  expect([sent.length, stream.timeouts]).toEqual([before, 0]);
});
