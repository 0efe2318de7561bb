import { describe, expect, test } from 'vitest';
import type { Change, State } from './history.ts';
import {
  judgeCount,
  judgeFinished,
  judgeLastingError,
  judgeUncertainty,
  judgeUndone,
  judgeWrites,
  type Trace,
} from './writes.ts';

const app = (revision: number, key: string, state: State): Change => ({
  revision,
  key,
  state,
  by: 'app',
});
const other = (...change: Parameters<typeof app>): Change => ({ ...app(...change), by: 'other' });

/** The plan moves `a` to `b`, and creates `job`. */
function trace(forward: Change[], undo?: Change[]): Trace {
  const move = new Map([
    ['a', null],
    ['b', 'old'],
  ]);
  return {
    steps: [{ writes: move }, { writes: new Map([['job', 'new']]) }],
    before: new Map([['a', 'old']]),
    changes: [...forward, ...(undo ?? [])],
    undoAt: undo === undefined ? Number.POSITIVE_INFINITY : forward.length,
    wasCompacted: false,
    maySplitUndo: false,
  };
}

const MOVED = [app(2, 'a', null), app(2, 'b', 'old')];
const DONE = [...MOVED, app(3, 'job', 'new')];
const MOVED_BACK = [app(8, 'a', 'old'), app(8, 'b', null)];
const UNDONE = [...MOVED_BACK, app(9, 'job', null)];

describe('True reports', () => {
  test.each([
    [3, 0, 'yes'],
    [2, 1, 'yes'],
    [0, 128, 'yes'],
    [0, 0, 'no'],
    [1, 1, 'no'],
    [4, 0, 'no'],
  ])(
    'judges a report of %i and up to %i more of three writes as %s',
    (changed, uncertain, result) => {
      const changes = [...DONE, other(4, 'job', null)];
      expect(judgeCount({ changed, uncertain }, changes).result).toBe(result);
    },
  );

  test.each([
    [{ uncertain: 40 }, { planned: 40 }, 'yes'],
    [{ uncertain: 1e9 }, { planned: 40 }, 'no'],
    [{ uncertain: 128 }, { transactions: 0 }, 'yes'],
    [{ uncertain: 129 }, {}, 'no'],
    [{ changed: 256, uncertain: 256 }, { transactions: 2 }, 'yes'],
    [{ changed: 512, uncertain: 128 }, { transactions: 5 }, 'no'],
    [{ uncertain: 1 }, { isDone: true }, 'no'],
    [{ uncertain: 600, isCutOff: true }, {}, 'yes'],
    [{ uncertain: 601, isCutOff: true }, {}, 'no'],
    [{ unverified: 128 }, { isDone: true }, 'yes'],
    [{ unverified: 129 }, {}, 'no'],
  ])('judges the uncertainty of %j, given %j, as %s', (claim, changes, result) => {
    const flight = { planned: 600, transactions: 1, faults: 1, isDone: false, ...changes };
    expect(judgeUncertainty({ changed: 0, uncertain: 0, ...claim }, flight).result).toBe(result);
  });

  test('rejects a finished change that left out a step without a conflict', () => {
    expect(judgeFinished(trace(DONE), false).result).toBe('yes');
    expect(judgeFinished(trace(MOVED), true).result).toBe('no');
  });

  test('accepts a skipped conflict only if the report admits one', () => {
    const skipped = trace([...MOVED, other(3, 'job', 'theirs')]);
    expect(judgeFinished(skipped, true).result).toBe('yes');
    expect(judgeFinished(skipped, false).result).toBe('no');
  });
});

describe('Exact undo', () => {
  test.each([
    [{ isUndo: false, wasCompacted: true }, 'yes'],
    [{ isUndo: false, wasCompacted: false }, 'no'],
    [{ isUndo: true, wasCompacted: true }, 'no'],
  ])('judges a lasting error about a compaction, given %j, as %s', (facts, result) => {
    const others = {
      isBulk: true,
      wasRestored: false,
      hasNewClusterId: false,
      hasRivalWritten: true,
    };
    expect(judgeLastingError('revision 7 is compacted', { ...others, ...facts }).result).toBe(
      result,
    );
  });

  test('accepts a change and its undo', () => {
    expect(judgeWrites(trace(DONE, UNDONE)).result).toBe('yes');
    expect(judgeUndone(trace(DONE, UNDONE), false).result).toBe('yes');
  });

  test.each([
    ['written twice', trace([...DONE, other(4, 'job', null), app(5, 'job', 'new')])],
    ['replaced the value', trace([other(2, 'job', 'theirs'), app(3, 'job', 'new')])],
    ['replaced the deletion', trace([other(1, 'a', null), ...MOVED])],
    ['became wrong', trace([app(2, 'job', 'wrong')])],
    ['not undefined', trace([app(2, 'unplanned', 'new')])],
    ['changed separately', trace([app(2, 'a', null), app(3, 'b', 'old')])],
    ['replaced the write', trace([...DONE, other(4, 'job', 'theirs')], UNDONE)],
    ['not old', trace(MOVED, [app(8, 'a', 'wrong'), app(8, 'b', null)])],
    ['nothing to undo', trace([], MOVED_BACK)],
  ])('reports "%s"', (text, wrong) => {
    expect(judgeWrites(wrong)).toEqual({ result: 'no', detail: expect.stringContaining(text) });
  });

  test('rejects an undo that is reported as finished, but restored nothing', () => {
    expect(judgeUndone(trace(DONE, []), true).result).toBe('no');
  });

  test('lets an undo skip a key that another client has changed', () => {
    const skipped = trace([...DONE, other(4, 'job', 'theirs')], MOVED_BACK);
    expect(judgeUndone(skipped, true).result).toBe('yes');
    expect(judgeUndone(skipped, false).result).toBe('no');
  });
});
