import { expect, test } from 'vitest';
import { Message, MessageType } from '#proto/raftdeck/raft.ts';
import { RoundTrips } from './round-trips.ts';

const heartbeat = Message.fromPartial({ type: MessageType.HEARTBEAT, to: 2n });
const response = Message.fromPartial({ type: MessageType.HEARTBEAT_RESPONSE, from: 2n });

function setup() {
  const clock = { ms: 100 };
  return { clock, trips: new RoundTrips(() => clock.ms, 1_000) };
}

test('times a heartbeat until its response, ignoring heartbeats sent meanwhile', () => {
  const { clock, trips } = setup();
  expect(trips.roundTripUs(2n)).toBe(0);
  trips.sent([heartbeat]);
  clock.ms += 1;
  trips.sent([heartbeat]);
  clock.ms += 1.5;
  trips.received(2n, [response]);
  expect(trips.roundTripUs(2n)).toBe(2_500);
  trips.received(2n, [response]);
  expect(trips.roundTripUs(2n)).toBe(2_500);
  expect(trips.histograms.get(2n)?.sumMs).toBe(2.5);
});

test('ignores a late response, and resumes timing after a lost one', () => {
  const { clock, trips } = setup();
  trips.sent([heartbeat]);
  clock.ms += 1_001;
  trips.received(2n, [response]);
  expect(trips.roundTripUs(2n)).toBe(0);
  trips.sent([heartbeat]);
  clock.ms += 5_000;
  trips.sent([heartbeat]);
  clock.ms += 3;
  trips.received(2n, [response]);
  expect(trips.roundTripUs(2n)).toBe(3_000);
  trips.forget();
  expect(trips.roundTripUs(2n)).toBe(0);
});

test('does not time appends, because they wait for the disk', () => {
  const { trips } = setup();
  trips.sent([Message.fromPartial({ type: MessageType.APPEND, to: 2n })]);
  trips.received(2n, [response]);
  expect(trips.roundTripUs(2n)).toBe(0);
});
