import { expect, test } from 'vitest';
import { WatchCursor } from './watch-cursor.ts';

const HISTORY = [2, 3, 3, 3, 5, 5, 6].map((revision, index) => ({ revision, index }));
type Event = (typeof HISTORY)[number];
const revisionOf = ({ revision }: Event): number => revision;

test.each([1, 2, 3])(
  'accepts each event once wherever two streams break, %i per response',
  (size) => {
    const counts = [...HISTORY.keys()];
    for (const breaks of counts.flatMap((first) => counts.map((second) => [first, second]))) {
      const cursor = new WatchCursor(2);
      const accepted: Event[] = [];
      for (const count of [...breaks, HISTORY.length]) {
        const due = HISTORY.filter((event) => revisionOf(event) >= cursor.nextRevision);
        for (let sent = 0; sent < count && due.length > 0; sent += size) {
          accepted.push(...cursor.acceptEvents(due.splice(0, size), revisionOf, due.length > 0));
          const missing = HISTORY.slice(accepted.length).map(revisionOf);
          expect(cursor.position).toBeLessThan(Math.min(...missing));
        }
        cursor.endStream();
      }
      expect([accepted, cursor.position]).toEqual([HISTORY, 6]);
    }
  },
);

test('resumes after the progress of a stream, and ignores older progress', () => {
  const cursor = new WatchCursor(2);
  expect([cursor.acceptProgress(90), cursor.acceptProgress(80)]).toEqual([true, false]);
  cursor.endStream();
  expect(cursor.nextRevision).toBe(91);
});

test('discards progress that has overtaken an event', () => {
  const cursor = new WatchCursor(2);
  cursor.acceptProgress(90);
  expect(cursor.acceptEvents(HISTORY, revisionOf, false)).toEqual(HISTORY);
  cursor.endStream();
  expect(cursor.nextRevision).toBe(7);
});

test('forgets a partly accepted revision after a gap, and never moves back', () => {
  const cursor = new WatchCursor(2);
  cursor.acceptEvents(HISTORY.slice(0, 3), revisionOf, true);
  cursor.endStream();
  cursor.advance(5);
  cursor.advance(3);
  expect(cursor.acceptEvents(HISTORY, revisionOf, false).map(revisionOf)).toEqual([5, 5, 6]);
});
