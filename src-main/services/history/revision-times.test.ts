import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { type Position, RevisionTimes } from './revision-times.ts';

const HOUR_MS = 3_600_000;
let file: string;

function at(atMs: number, revision: number): Position {
  return { atMs, revision, clusterId: 'a', term: 3, index: revision + 10 };
}

function restarted(now: Position): RevisionTimes {
  const times = new RevisionTimes(file, () => now.atMs);
  times.record(now);
  return times;
}

beforeEach(() => {
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-times-'));
  file = join(dir, 'times.json');
  const times = restarted(at(1_000, 10));
  times.record(at(5_000, 11));
  times.record(at(5_500, 12));
  times.dispose();
  return () => rmSync(dir, { recursive: true });
});

it('dates only the revisions that were written while the cluster was observed', () => {
  expect(restarted(at(HOUR_MS, 20)).timesOf([10, 12, 13])).toEqual([null, 5_500, null]);
});

it('starts a period with the first observation in it, if its start is unknown', () => {
  const times = restarted(at(HOUR_MS, 20));
  expect(times.revisionsAt([0, HOUR_MS / 2, 2 * HOUR_MS], true)).toEqual([10, 20, null]);
  expect(times.timesOf([10, 20], true)).toEqual([1_000, HOUR_MS]);
});

it('gives both ends of a short gap, which a restart leaves', () => {
  expect(restarted(at(61_000, 20)).findRanges([12, 13])).toEqual([
    { afterMs: 5_000, atMs: 5_500 },
    { afterMs: 5_500, atMs: 61_000 },
  ]);
});

it.each([
  ['a command follows the app', false, true],
  ['the app follows a command', true, false],
])('does not date the changes between two runs if %s', (_, isFirstCommand, isSecondCommand) => {
  const runAt = (atMs: number, revision: number, isCommand: boolean) => {
    const times = new RevisionTimes(file, () => atMs, isCommand);
    times.record(at(atMs, revision));
    times.record(at(atMs + 3_000, revision + 1));
    times.dispose();
    return times;
  };
  runAt(HOUR_MS, 20, isFirstCommand);
  const second = runAt(HOUR_MS + 60_000, 30, isSecondCommand);
  for (const times of [second, restarted(at(HOUR_MS + 70_000, 31))]) {
    expect(times.timesOf([21, 22, 31])).toEqual([HOUR_MS + 3_000, null, HOUR_MS + 63_000]);
    expect(times.revisionsAt([HOUR_MS + 1_000, HOUR_MS + 40_000])).toEqual([20, null]);
  }
});

it('knows the revision within a gap only if nothing was written during the gap', () => {
  const timesMs = [0, 6_000, HOUR_MS / 2];
  expect(restarted(at(HOUR_MS, 12)).revisionsAt(timesMs)).toEqual([null, 12, 12]);
  expect(restarted(at(HOUR_MS, 20)).revisionsAt(timesMs)).toEqual([null, 12, null]);
});

it.each([{ clusterId: 'b' }, { revision: 11 }, { term: 2 }, { index: 9 }])(
  'discards the saved times if the cluster comes back with %j',
  (change) => {
    expect(restarted({ ...at(HOUR_MS, 20), ...change }).timesOf([11])).toEqual([null]);
  },
);

it('ignores a damaged file', () => {
  writeFileSync(file, '{"schemaVersion":1,');
  expect(restarted(at(HOUR_MS, 20)).timesOf([12])).toEqual([null]);
});

it('keeps a period without writes across a restart', () => {
  const idle = restarted(at(HOUR_MS, 12));
  for (let minute = 1; minute <= 60; minute++) idle.record(at(HOUR_MS + minute * 60_000, 12));
  idle.dispose();
  const times = restarted(at(2 * HOUR_MS + 30_000, 13));
  expect(times.revisionsAt([2 * HOUR_MS - 600_000])).toEqual([12]);
});

it('knows every earlier revision of a cluster that was first seen empty', () => {
  expect(restarted({ ...at(HOUR_MS, 1), clusterId: 'new' }).revisionsAt([0])).toEqual([1]);
});

it('has the saved samples in its timeline, unless only those since the start are wanted', () => {
  const times = restarted(at(60_000, 20));
  expect(times.timeline().map(({ revision }) => revision)).toEqual([10, 11, 12, 20]);
  expect(times.timeline(true)).toEqual([{ atMs: 60_000, revision: 20 }]);
  times.expire();
  expect(times.timeline()).toEqual([]);
});
