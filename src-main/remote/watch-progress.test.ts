import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { WatchResponse } from '#proto/etcd/rpc.ts';
import { BARRIER_ID, ProgressRequests, SYNC_ROUND_MS } from './watch-progress.ts';

const progress = (revision: number) =>
  WatchResponse.fromPartial({ watchId: -1, header: { revision } });
const EVENT = WatchResponse.fromPartial({ events: [{ kv: { modRevision: 7 } }] });
const barrier = (created: boolean, canceled: boolean) =>
  WatchResponse.fromPartial({ watchId: BARRIER_ID, created, canceled });

function scene(mayOvertake: boolean) {
  const clock = new FakeClock();
  const sent: (string | undefined)[] = [];
  const reached: number[] = [];
  const requests = new ProgressRequests(
    {
      key: Buffer.from('k'),
      send: (request) => void sent.push(request.requestUnion?.$case),
      isAhead: (revision) => revision > 5,
      onProgress: (revision) => void reached.push(revision),
    },
    clock,
  );
  requests.request(mayOvertake);
  const confirmation = [
    () => requests.take(progress(9)),
    () => clock.advance(SYNC_ROUND_MS),
    () => requests.take(barrier(true, false)),
    () => requests.take(barrier(false, true)),
    () => requests.take(progress(12)),
  ];
  return { requests, clock, sent, reached, confirmation };
}

it('accepts the response of a current version immediately', () => {
  const { requests, reached } = scene(false);
  expect(requests.take(progress(9))).toBe(true);
  expect(reached).toEqual([9]);
});

it("accepts only the first of an old version's responses, once it is confirmed", async () => {
  const { sent, reached, confirmation } = scene(true);
  for (const step of confirmation) {
    expect(reached).toEqual([]);
    await step();
  }
  expect(reached).toEqual([9]);
  expect(sent).toEqual(['progressRequest', 'createRequest', 'cancelRequest', 'progressRequest']);
});

it.each([1, 2, 3, 4])('discards a response if an event arrives before step %i', async (at) => {
  const { requests, reached, confirmation } = scene(true);
  for (const [i, step] of confirmation.entries()) {
    if (i === at) expect(requests.take(EVENT)).toBe(false);
    await step();
  }
  expect(reached).toEqual([]);
});

it('confirms nothing if the second watch is rejected, and can start again', async () => {
  const { requests, clock, sent, reached } = scene(true);
  requests.take(progress(9));
  await clock.advance(SYNC_ROUND_MS);
  requests.take(barrier(true, true));
  requests.request(true);
  requests.take(progress(9));
  expect(reached).toEqual([]);
  expect(sent.at(-1)).toBe('progressRequest');
});

it('opens no second watch while the cluster is idle', async () => {
  const { requests, clock, sent } = scene(true);
  requests.take(progress(5));
  await clock.advance(SYNC_ROUND_MS);
  expect(sent).toEqual(['progressRequest']);
});
