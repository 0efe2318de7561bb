import { expect, test } from 'vitest';
import { EventKind, Role } from '#proto/raftdeck/inspect.ts';
import { MAX_EVENTS, RaftEvents } from './raft-events.ts';

const kinds = (events: RaftEvents, after = 0) => events.after(after).events.map(({ kind }) => kind);

test('numbers events, and returns those after a given number', () => {
  let nowMs = 5;
  const events = new RaftEvents(() => nowMs++);
  events.add(EventKind.STARTED);
  events.add(EventKind.SNAPSHOT_SENT, { member: 3n, index: 70, term: 2 });
  expect(events.after(1)).toEqual({
    events: [
      {
        number: 2,
        atMs: 6,
        kind: EventKind.SNAPSHOT_SENT,
        term: 2,
        role: 0,
        member: 3n,
        index: 70,
        heardMs: 0,
        voters: [],
      },
    ],
    lost: false,
  });
  expect(events.after(2)).toEqual({ events: [], lost: false });
});

test('drops the oldest events, and reports the loss to a reader that missed them', () => {
  const events = new RaftEvents(() => 0);
  for (let i = 0; i < MAX_EVENTS + 3; i++) events.add(EventKind.FAULTS);
  expect(events.after(0).events).toHaveLength(MAX_EVENTS);
  expect(events.after(2)).toMatchObject({ lost: true });
  expect(events.after(3)).toMatchObject({ lost: false });
});

test('records the lost leader, the new role and the new leader on a leadership change', () => {
  const events = new RaftEvents(() => 0);
  const follower = { leader: 1n, role: 'follower', heardMs: 7 } as const;
  const candidate = { leader: 0n, role: 'preCandidate', term: 4, heardMs: 0 } as const;
  events.leadership(follower, candidate);
  expect(kinds(events)).toEqual([EventKind.LEADER_LOST, EventKind.ROLE]);
  expect(events.after(0).events[0]).toMatchObject({ member: 1n, term: 4, heardMs: 7 });
  events.leadership(candidate, { leader: 2n, role: 'leader', term: 5 });
  expect(kinds(events, 2)).toEqual([EventKind.ROLE, EventKind.LEADER_KNOWN]);
  expect(events.after(2).events[1]).toMatchObject({ member: 2n, term: 5, role: Role.LEADER });
  events.leadership(
    { leader: 2n, role: 'leader', heardMs: 0 },
    { leader: 2n, role: 'leader', term: 6 },
  );
  expect(kinds(events, 4)).toEqual([]);
});
