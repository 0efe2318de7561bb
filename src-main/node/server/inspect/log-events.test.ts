import { expect, test } from 'vitest';
import { Message } from '#proto/raftdeck/raft.ts';
import { LogEvents, MAX_LOG_EVENTS } from './log-events.ts';

function vote(events: LogEvents, candidate: bigint, { isBehind = true, reject = true } = {}): void {
  const request = Message.fromPartial({ from: candidate, index: 7 });
  events.voteRequested(request, { isUpToDate: () => !isBehind });
  events.voteResponded(Message.fromPartial({ to: candidate, term: 3, reject }));
}

test('repeated refusals of one candidate share an event, which has the latest time', () => {
  let nowMs = 0;
  const events = new LogEvents(() => ++nowMs);
  for (const candidate of [2n, 3n, 2n]) vote(events, candidate);
  expect(events.all).toMatchObject([
    { number: 2, member: 3n, count: 1, atMs: 2 },
    { number: 1, member: 2n, count: 2, atMs: 3 },
  ]);
});

test('ignores a granted vote, and a refusal of a candidate that has caught up', () => {
  const events = new LogEvents(() => 0);
  vote(events, 2n, { reject: false });
  vote(events, 2n, { isBehind: false });
  expect(events.all).toEqual([]);
});

test('keeps only the latest events', () => {
  const events = new LogEvents(() => 0);
  for (let index = 0; index <= MAX_LOG_EVENTS; index++)
    events.replaced({ term: 2, member: 1n, index, count: 1 });
  expect([events.all.length, events.all[0]?.index]).toEqual([MAX_LOG_EVENTS, 1]);
});
