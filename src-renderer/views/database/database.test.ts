import { describe, expect, it } from 'vitest';
import type { DatabaseSample, DatabaseWork } from '#contract/database/database.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { databaseMessages } from './messages.ts';
import { describeWrites, rate, ratesNow } from './rates.ts';
import { isVacuumBehind, vacuumCommand } from './tables.ts';

const work = (commits: number, changes: number, commitMs: number): DatabaseWork => ({
  commits,
  changes,
  lostRaces: 0,
  commitMs,
  waitMs: commitMs / 2,
});
const sample = (atS: number, of: DatabaseSample['work']): DatabaseSample => ({
  atMs: atS * 1_000,
  forMs: 2_000,
  work: of,
});

describe('database rates', () => {
  const samples = [
    sample(10, { n1: work(1_000, 1_000, 1_000) }),
    sample(40, { n1: work(4, 8, 12), n2: work(0, 0, 0) }),
    sample(42, { n1: work(6, 12, 18), n2: work(10, 30, 10) }),
  ];

  it('cover the most recent samples, for all nodes or for one', () => {
    expect(ratesNow(samples, null)).toEqual({
      commitsPerS: 5,
      changes: 2.5,
      commitMs: 2,
      waitMs: 1,
    });
    expect(ratesNow(samples, 'n1')).toMatchObject({ commitsPerS: 2.5, changes: 2, commitMs: 3 });
  });

  it('have no mean latency without commits, and no value for a node without samples', () => {
    const idle = sample(40, { n2: work(0, 0, 0) });
    expect(rate('commitsPerS', 'n2')(idle, undefined)).toBe(0);
    expect(rate('commitMs', 'n2')(idle, undefined)).toBeNull();
    expect(rate('commitsPerS', 'n1')(idle, undefined)).toBeNull();
    expect(ratesNow([], null)).toBeNull();
  });
});

it.each([
  [40, 1, '40 commits per second, 1 change per commit.'],
  [1, 2.5, '1 commit per second, 2.5 changes per commit.'],
  [0, null, 'No recent writes were reported.'],
])('describes %d commits per second with %s changes each', (commitsPerS, changes, sentence) => {
  const rates = { commitsPerS, changes, commitMs: null, waitMs: null };
  expect(describeWrites(rates, new I18n().messages(databaseMessages))).toBe(sentence);
});

it('reports a lagging vacuum only for tables with many dead rows, both absolutely and relatively', () => {
  const table = (name: string, rows: number, deadRows: number) => ({
    name,
    rows,
    deadRows,
    bytes: 1,
  });
  const tables = [
    table('live', 10_000_000, 1_900_000),
    table('past', 1_000_000, 1_200_000),
    table('lease', 10_000, 90_000),
    table('log', 0, 2_000_000),
  ];
  expect(tables.filter(isVacuumBehind).map(({ name }) => name)).toEqual(['past', 'log']);
  expect(vacuumCommand(tables)).toBe('VACUUM (VERBOSE, ANALYZE) past, log;');
  expect(vacuumCommand([])).toBe('');
});
