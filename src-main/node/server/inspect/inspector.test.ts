import { expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { EventKind } from '#proto/raftdeck/inspect.ts';
import { Inspector } from './inspector.ts';

test('events carry the wall-clock time, even after the machine was suspended', () => {
  let unixMs = 10_000;
  const inspector = new Inspector({
    clusterId: 1n,
    memberId: 1n,
    config: { heartbeatIntervalMs: 100, electionTimeoutMs: 1_000 },
    wal: { size: () => ({ bytes: 0, segments: 1 }) },
    faults: undefined,
    clock: systemClock,
    startMs: 9_000,
    unixMs: () => unixMs,
  });
  // The machine was suspended, which also paused the monotonic clock.
  unixMs = 70_000;
  inspector.leadership(2n, 'follower', 3);
  expect(inspector.events.after(0).events).toMatchObject([
    { kind: EventKind.STARTED, atMs: 10_000 },
    { kind: EventKind.LEADER_KNOWN, atMs: 70_000 },
  ]);
});
