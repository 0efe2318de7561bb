import { describe, expect, it } from 'vitest';
import { edited, numbers } from '../testing/edits.ts';
import {
  changedPart,
  compareLines,
  countChanged,
  diffLines,
  diffRows,
  keysOfRows,
  MAX_EDITS,
  markLine,
  splitLines,
} from './line-diff.ts';

const lines = (text: string) => (text === '' ? [] : text.split(''));

/** Returns `a` with the hunks applied. */
function applied(a: readonly string[], b: readonly string[]): string[] {
  const out: string[] = [];
  let at = 0;
  for (const hunk of diffLines(a, b)) {
    out.push(...a.slice(at, hunk.aFrom), ...b.slice(hunk.bFrom, hunk.bTo));
    at = hunk.aTo;
  }
  return [...out, ...a.slice(at)];
}

describe('diffLines', () => {
  it('returns minimal hunks for replacements, insertions and deletions', () => {
    // The example from Myers' paper, whose shortest edit script has five steps.
    const hunks = diffLines(lines('abcabba'), lines('cbabac'));
    expect(countChanged(hunks)).toEqual({ added: 2, removed: 3 });
    expect(applied(lines('abcabba'), lines('cbabac'))).toEqual(lines('cbabac'));
    expect(diffLines(lines('abcdef'), lines('abXdef'))).toEqual([
      { aFrom: 2, aTo: 3, bFrom: 2, bTo: 3 },
    ]);
    expect(diffLines(lines('abc'), lines('abc'))).toEqual([]);
    expect(diffLines(lines(''), lines('ab'))).toEqual([{ aFrom: 0, aTo: 0, bFrom: 0, bTo: 2 }]);
    expect(diffLines(lines('xabcx'), lines('xbcdx'))).toEqual([
      { aFrom: 1, aTo: 2, bFrom: 1, bTo: 1 },
      { aFrom: 4, aTo: 4, bFrom: 3, bTo: 4 },
    ]);
  });

  it('returns hunks that turn one random text into the other', () => {
    const next = numbers(7);
    for (let round = 0; round < 400; round++) {
      const a = Array.from({ length: next(12) }, () => 'abc'[next(3)] ?? '');
      const b = edited(a, next);
      expect(applied(a, b)).toEqual(b);
    }
  });

  it('returns a single hunk if the texts differ by more than the edit limit', () => {
    const a = Array.from({ length: MAX_EDITS }, (_, i) => `a${i}`);
    const b = Array.from({ length: MAX_EDITS }, (_, i) => `b${i}`);
    expect(diffLines(a, b)).toEqual([{ aFrom: 0, aTo: MAX_EDITS, bFrom: 0, bTo: MAX_EDITS }]);
  });
});

describe('diffRows', () => {
  it('keeps some lines around a change, and counts the others', () => {
    const a = Array.from({ length: 20 }, (_, i) => String(i));
    const b = a.with(10, 'ten');
    expect(diffRows(a, b, diffLines(a, b), { context: 2 })).toEqual([
      { sign: '…', rows: expect.objectContaining({ length: 8 }) },
      { sign: ' ', line: 9, text: '8', partner: null },
      { sign: ' ', line: 10, text: '9', partner: null },
      { sign: '-', line: 11, text: '10', partner: 'ten' },
      { sign: '+', line: 11, text: 'ten', partner: '10' },
      { sign: ' ', line: 12, text: '11', partner: null },
      { sign: ' ', line: 13, text: '12', partner: null },
      { sign: '…', rows: expect.objectContaining({ length: 7 }) },
    ]);
  });

  it('finds the changed part of a line', () => {
    expect(changedPart('"a": 100,', '"a": 50,')).toEqual({ from: 5, to: 7 });
    expect(changedPart('aa', 'aaa')).toEqual({ from: 2, to: 2 });
  });
});

describe('the diff of a watch event', () => {
  const rowsOf = (before: string, after: string, context = 3) => {
    const a = splitLines(before);
    const b = splitLines(after);
    return diffRows(a, b, diffLines(a, b), { context });
  };

  it('numbers removed lines by the old text and added lines by the new text', () => {
    const rows = rowsOf('a\nb\nc', 'a\nx\nc\nd', 100);
    expect(
      rows.map((row) => (row.sign === '…' ? '…' : `${row.sign}${row.line} ${row.text}`)),
    ).toEqual([' 1 a', '-2 b', '+2 x', ' 3 c', '+4 d']);
  });

  it('shows a moved line as one removal and one addition', () => {
    const { hunks } = compareLines(splitLines('1\n2\n3\n4'), splitLines('2\n3\n1\n4'));
    expect(countChanged(hunks)).toEqual({ removed: 1, added: 1 });
  });

  it('gives up on long texts with too many differences', () => {
    const before = Array.from({ length: 1_500 }, (_, i) => `a${i}`);
    const after = Array.from({ length: 1_500 }, (_, i) => `b${i}`);
    const { hunks, gaveUp } = compareLines(before, after);
    expect(gaveUp).toBe(true);
    expect(countChanged(hunks)).toEqual({ removed: 1_500, added: 1_500 });
    expect(compareLines(before, before.with(0, 'x')).gaveUp).toBe(false);
  });

  it('omits lines far from a change and marks the gaps', () => {
    const before = Array.from({ length: 20 }, (_, i) => `${i}`);
    const after = before.with(10, 'ten');
    const rows = rowsOf(before.join('\n'), after.join('\n'), 1);
    expect(rows.map((row) => (row.sign === '…' ? '…' : `${row.sign}${row.text}`))).toEqual([
      '…',
      ' 9',
      '-10',
      '+ten',
      ' 11',
      '…',
    ]);
  });

  it('marks what changed within a line and shortens the rest', () => {
    const limits = { wholeUpTo: 0, around: 60, changed: 2_000 };
    const was = `{"a":1,"b":2,"c":"${'x'.repeat(100)}"}`;
    const is = `{"a":1,"b":30,"c":"${'x'.repeat(100)}"}`;
    expect(markLine(was, is, limits)).toMatchObject({ head: '{"a":1,"b":', changed: '2' });
    expect(markLine(is, was, limits).changed).toBe('30');
    expect(markLine(is, was, limits).tail.endsWith('x…')).toBe(true);
    expect(markLine('aaa', 'aa', limits)).toEqual({ head: 'aa', changed: 'a', tail: '' });
    expect(markLine(is, was, { ...limits, wholeUpTo: 200 }).tail.endsWith('x"}')).toBe(true);
    expect(markLine('b'.repeat(9), 'a', { ...limits, changed: 4 }).changed).toBe('bbbb…');
  });

  it('pairs replaced lines, but not unequal numbers of them', () => {
    const rows = rowsOf('1\na\n2\nb', '1\nx\n2\ny\nz');
    expect(rows.map((row) => (row.sign === '…' ? null : row.partner))).toEqual([
      null,
      'x',
      'a',
      null,
      null,
      null,
      null,
    ]);
  });
});

it('rows keep their distinct keys when lines are inserted above them', () => {
  const keysOf = (lines: string[]) => keysOfRows(diffRows([], lines, diffLines([], lines)));
  const lines = ['b', '}', '}', 'x'.repeat(2_000), 'c', '}'];
  const keys = keysOf(['}', 'a', '}', ...lines]);
  expect(new Set(keys).size).toBe(keys.length);
  expect(keys.slice(3)).toEqual(keysOf(lines));
  expect(keys.join().length).toBeLessThan(100);
});
