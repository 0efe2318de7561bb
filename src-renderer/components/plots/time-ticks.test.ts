import { expect, it } from 'vitest';
import { clockLabel, type TimeAxis, timeTicks } from './time-ticks.ts';

const at = (hours: number, minutes: number, seconds = 0, day = 22): number =>
  new Date(2026, 10, day, hours, minutes, seconds).getTime();

function labelsOf(fromX: number, toX: number, change: Partial<TimeAxis> = {}): string[] {
  const axis: TimeAxis = { fromX, toX, widthPx: 450, nowX: toX, labels: 'clock', ...change };
  const { times, stepMs } = timeTicks(axis);
  return times.map((x) => clockLabel(x, stepMs));
}

it('labels round local times, as precisely as the span requires', () => {
  expect(labelsOf(at(4, 59), at(5, 19))).toEqual(['05:00', '05:05', '05:10', '05:15']);
  expect(labelsOf(at(5, 0, 5), at(5, 0, 45))).toEqual([
    '05:00:10',
    '05:00:20',
    '05:00:30',
    '05:00:40',
  ]);
  expect(labelsOf(at(1, 0, 0, 18), at(20, 0))).toEqual(['11-19', '11-20', '11-21', '11-22']);
});

it('omits a tick that would overlap "now", and those after it', () => {
  expect(labelsOf(at(4, 59), at(5, 21), { nowX: at(5, 16) })).toEqual(['05:00', '05:05', '05:10']);
  expect(labelsOf(at(4, 59), at(5, 16), { nowX: null }).at(-1)).toBe('05:15');
});

it('labels the start of a plot that is too narrow for a round time', () => {
  expect(labelsOf(at(5, 1), at(5, 11), { widthPx: 100 })).toEqual(['05:01:00']);
});

it('counts relative ticks back from now', () => {
  const axis = { fromX: 7, toX: 80_007, widthPx: 300, nowX: 80_007, labels: 'ago' } as const;
  expect(timeTicks(axis).times.map((x) => axis.nowX - x)).toEqual([60_000, 30_000]);
});

it('has no ticks before the plot has a width or a span', () => {
  expect(labelsOf(0, 1_000, { widthPx: 0 })).toEqual([]);
  expect(labelsOf(1_000, 1_000)).toEqual([]);
});
