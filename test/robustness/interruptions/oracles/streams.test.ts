import { describe, expect, test } from 'vitest';
import { type Change, History } from './history.ts';
import { judgeReading, WatchOracle, type WatchReport } from './streams.ts';

const put = (revision: number, key: string): Change => ({
  revision,
  key,
  state: 'value',
  by: 'other',
});
const [A, B, C, D] = [put(2, '/w/a'), put(3, '/w/b'), put(3, '/w/c'), put(9, '/w/d')] as const;
const AFTER_RESTORE = put(4, '/w/new');

const events = (...list: Change[]): WatchReport => ({ kind: 'events', events: list, epoch: 0 });
const note = (
  kind: Exclude<WatchReport['kind'], 'events' | 'unchecked'>,
  revision: number,
): WatchReport => ({
  kind,
  revision,
  epoch: 0,
});
const later = (report: WatchReport): WatchReport => ({ ...report, epoch: 1 });

/** The history is compacted at 7, and then restored to revision 2. */
function createHistory(): History {
  const history = new History();
  history.append(
    [A, B, C, put(7, '/elsewhere'), D].map((one) => (one === A ? A : { ...one })),
    0,
  );
  history.compactions.push(7);
  history.restore(2);
  history.append([put(3, '/elsewhere'), AFTER_RESTORE], 0);
  return history;
}

function judge(reports: WatchReport[]): string[] {
  const oracle = new WatchOracle(createHistory(), '/w/', { revision: 1, epoch: 0 });
  return reports
    .map((report) => oracle.judge(report))
    .flatMap((one) => ('detail' in one ? one.detail : []));
}

describe('Honest streams', () => {
  test.each([
    [[], 'no'],
    [[2], 'no'],
    [[4], 'unknown'],
  ])('judges an unchecked restore after compactions at %j as %s', (compactions, result) => {
    const history = createHistory();
    history.compactions.splice(0, 1, ...compactions);
    const oracle = new WatchOracle(history, '/w/', { revision: 3, epoch: 0 });
    expect(oracle.judge({ kind: 'unchecked', epoch: 1 }).result).toBe(result);
  });

  test('accepts a skipped backlog that was expensive, and expects the events after it', () => {
    const [history, next] = [new History(), put(300_001, '/w/next')];
    history.append([A, next], 0);
    const oracle = new WatchOracle(history, '/w/', { revision: 1, epoch: 0 });
    expect(oracle.judge(note('skipped', 300_000)).result).toBe('yes');
    expect(oracle.judge(events(next)).result).toBe('yes');
  });

  test.each([
    [true, 'yes'],
    [false, 'no'],
  ])(
    'judges a lost deletion at the compact revision, if declared is %s',
    (mayLackDeletions, result) => {
      const history = new History();
      history.append([A, { ...put(7, A.key), state: null }, D], 0);
      history.compactions.push(7);
      const oracle = new WatchOracle(history, '/w/', { revision: 2, epoch: 0 });
      oracle.judge({ kind: 'compacted', revision: 7, epoch: 0, mayLackDeletions });
      expect(oracle.judge(events(D)).result).toBe(result);
    },
  );

  test.each([
    ['every event', [events(A, B, C), note('progress', 7), events(D)]],
    ['a revision in two parts', [events(A, B), events(C), events(D)]],
    ['a gap that hides events', [events(A), note('compacted', 7), events(D)]],
    ['a gap that the watch cannot rule out', [events(A, B, C), note('compacted', 7), events(D)]],
    [
      'a reported restore',
      [events(A, B, C), later(note('replaced', 3)), later(events(AFTER_RESTORE))],
    ],
    ['a restore that changed none of its events', [events(A), later(events(AFTER_RESTORE))]],
    [
      'a gap that begins before a restore',
      [events(A), later(note('compacted', 7)), later(note('progress', 8))],
    ],
  ])('accepts %s', (_name, reports) => {
    expect(judge(reports)).toEqual([]);
  });

  test.each([
    ['a missing event', [events(A), events(D)], 'not /w/b'],
    ['a repeated event', [events(A), events(A)], 'not nothing'],
    ['events out of order', [events(A, C, B)], 'not /w/b'],
    ['progress before an event', [events(A), note('progress', 7)], 'progress'],
    [
      'a gap in what it had time to learn',
      [events(A, B, C), note('informed', 7), note('compacted', 7)],
      'connected up to 7',
    ],
    ['a skipped backlog that was cheap', [events(A), note('skipped', 7), events(D)], 'skipped 5'],
    ['a skip beyond the last revision', [note('skipped', 300_000)], 'skipped'],
    ['a gap without a compaction', [note('compacted', 5)], 'did not happen'],
    ['a restore that did not happen', [note('replaced', 3)], 'did not happen'],
    ['an unreported restore', [events(A, B, C), later(events(AFTER_RESTORE))], 'across a restore'],
  ])('rejects %s', (_name, reports, text) => {
    expect(judge(reports)).toEqual([expect.stringContaining(text)]);
  });

  test('accepts an event that was in transit during a restore, but still requires the report of the restore', () => {
    const late = [events(A, B, C), later(events(D))];
    expect(judge([...late, later(note('replaced', 3))])).toEqual([]);
    expect(judge([...late, later(events(AFTER_RESTORE))])).toEqual([
      expect.stringContaining('across a restore'),
    ]);
  });

  test('accepts a batch with events from before and after a restore, unless one was rolled back', () => {
    expect(judge([later(events(A, AFTER_RESTORE))])).toEqual([]);
    expect(judge([later(events(A, B, C, AFTER_RESTORE))])).toHaveLength(1);
  });
});

describe('a read', () => {
  test.each([
    ['the keys of its revision', [A, B, C], 'yes'],
    ['the keys of that revision after a restore', [A], 'yes'],
    ['too few keys', [A, B], 'no'],
    ['a later key', [A, B, C, D], 'no'],
    ['a wrong value', [{ ...A, state: 'wrong' }], 'no'],
  ])('that returns %s is judged', (_name, rows, result) => {
    const reading = { prefix: '/w/', revision: 3, epoch: 0, rows };
    expect(judgeReading(createHistory(), reading).result).toBe(result);
  });
});
