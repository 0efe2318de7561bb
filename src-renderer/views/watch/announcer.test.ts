import { expect, test } from 'vitest';
import { Announcer } from './announcer.svelte.ts';

test('a state change is announced immediately, and new events every five seconds even if the count repeats', () => {
  const announcer = new Announcer(0, 'Live', 100);
  const announced = (nowMs: number, state: string, events: number) => {
    announcer.tick(nowMs, state, events, (n) => `${n} new`);
    return announcer.text;
  };
  expect([announced(1_000, 'Live', 103), announced(5_000, 'Live', 112)]).toEqual(['', '12 new']);
  expect([announced(6_000, 'Live', 124), announced(10_000, 'Live', 124)]).toEqual(['', '12 new']);
  expect([announced(11_000, 'Paused', 130), announced(12_000, 'Paused', 130)]).toEqual([
    'Paused',
    '',
  ]);
  // The list was cleared.
  expect([announced(13_000, 'Paused', 0), announced(18_000, 'Paused', 2)]).toEqual(['', '2 new']);
});
