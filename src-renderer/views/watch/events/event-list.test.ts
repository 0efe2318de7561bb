import { expect, test } from 'vitest';
import { batchOf, event } from '../testing/bench.ts';
import { EventList } from './event-list.svelte.ts';

/** Creates a list whose animation frames the test runs. Every reading of its clock exceeds the time slice. */
function makeList() {
  const frames: (() => void)[] = [];
  let nowMs = 0;
  const list = new EventList({
    nowMs: () => (nowMs += 10),
    schedule: (run) => {
      frames.push(run);
      return () => frames.splice(frames.indexOf(run), 1);
    },
  });
  return { list, frames };
}

test('a long search is time-sliced across frames, and includes events that arrive meanwhile', () => {
  const { list, frames } = makeList();
  const names = Array.from({ length: 300 }, (_, i) => event(i + 1, { name: i % 3 ? 'x' : 'find' }));
  list.push([{ batch: batchOf(...names), from: 0 }]);
  expect(frames).toHaveLength(0);
  list.narrow('all', 'FIND');
  expect(list.isSearching).toBe(true);
  // One event can take longer than the slice, so the clock is read after each.
  expect(list.length).toBe(1);
  list.push([{ batch: batchOf(event(301, { name: 'find' })), from: 0 }]);
  for (let frame = 0; list.isSearching && frame < 301; frame++) {
    expect(frames).toHaveLength(1);
    frames.shift()?.();
  }
  expect([list.isSearching, list.length, list.kept]).toEqual([false, 101, 301]);
  expect(list.at(100)?.modRevision).toBe(301);
  list.narrow('all', 'x');
  list.dispose();
  expect(frames).toHaveLength(0);
});
