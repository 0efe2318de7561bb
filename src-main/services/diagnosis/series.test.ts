import { expect, it } from 'vitest';
import { seriesOf } from './series.ts';
import { readRecording } from './testing/recordings.ts';

const pointsOf = (name: string) =>
  seriesOf(readRecording(name).observations).flatMap(({ points }) => points);

it('plots the mean sync time between two scrapes', () => {
  const syncsMs = pointsOf('slow disks').map(({ walSyncMs }) => walSyncMs ?? 0);
  expect(syncsMs.length).toBeGreaterThanOrEqual(6);
  expect(Math.min(...syncsMs)).toBeGreaterThan(300);
  expect(Math.max(...syncsMs)).toBeLessThan(400);
});

it('leaves a gap instead of a zero while nothing is synced', () => {
  const last = pointsOf('sound and idle').at(-1);
  expect(last).toMatchObject({ walSyncMs: null, watchers: 0, errorsPerSecond: 0 });
});
