import { describe, expect, it } from 'vitest';
import type { HistoryEntry } from '#contract/history/history.ts';
import { entryJson, keyLines } from './lines.ts';
import { parseLines, parseRevisions } from './revisions.ts';

describe('an argument', () => {
  it.each([
    ['4121', 4120, 4121],
    ['4121..4282', 4120, 4282],
    ['7..7', 6, 7],
    ['4121..', 4120, Number.POSITIVE_INFINITY],
    ['..4282', 0, 4282],
  ])('%s includes both of its ends', (word, after, upTo) => {
    expect(parseRevisions(word)).toEqual({ after, upTo });
  });

  it.each(['', '..', '0', '0..5', '5..0', '4,121', '4121-4282', '1...5', '1e3', '/routes/'])(
    'is rejected if it is "%s"',
    (word) => expect(() => parseRevisions(word)).toThrow('is not a revision'),
  );

  it('is rejected if its range is reversed', () => {
    const error = expect.objectContaining({ hint: 'write 4121..4282' });
    expect(() => parseRevisions('4282..4121')).toThrow(error);
  });
});

describe('standard input', () => {
  const key = Buffer.from('/a\n17  -  deleted  /b\xff', 'latin1');
  const entry: HistoryEntry = {
    revision: 42,
    counts: { created: 0, changed: 1, deleted: 0 },
    changes: [{ key, kind: 'changed', revision: 42 }],
    summary: { left: 'a\n18', right: 'b\r19', lines: 1, sizesBytes: [4, 4], isSame: false },
    atMs: null,
  };
  const line = (atMs: number | null) =>
    keyLines({ ...entry, atMs }, { revisionChars: 4, timeChars: 20 });

  it.each([line(null), line(Date.UTC(2026, 0, 2)), entryJson(entry), `\n${line(null)}\r\n`])(
    'has one revision in %j',
    (text) => expect(parseLines(text).spans).toEqual([{ after: 41, upTo: 42 }]),
  );

  it.each([
    ['grep -n', `3:${line(null)}`],
    ['nl', `     3\t${line(null)}`],
    ['uniq -c', '      3 42\n'],
    ['awk', '42\n'],
    ['jq', '{"revision":42}\n'],
    ['grep -C', `${line(null)}--\n`],
    ['head -c', entryJson(entry).slice(0, 13)],
  ])('is rejected after %s', (_, text) => {
    expect(() => parseLines(text)).toThrow('is not a line of keys changes');
  });

  it('is rejected if it is empty', () => {
    expect(() => parseLines('\n')).toThrow('standard input has no revisions');
  });
});
