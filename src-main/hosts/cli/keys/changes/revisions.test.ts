import { describe, expect, it } from 'vitest';
import { type HistoryEntry, MAX_CHANGES_NAMED } from '#contract/history/history.ts';
import { addChange, emptyEntry } from '#services/history/entry.ts';
import { entryJson, textLine } from './lines.ts';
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
    textLine({ ...entry, atMs }, { revisionChars: 4, timeChars: 20, maxKeys: 3 });

  it.each([line(null), line(Date.UTC(2026, 0, 2)), entryJson(entry), '42', '\n42\r\n\n'])(
    'has one revision in %j',
    (text) => expect(parseLines(text).spans).toEqual([{ after: 41, upTo: 42 }]),
  );

  it.each([
    ['grep -n', `3:${line(null)}`],
    ['nl', `     3\t${line(null)}`],
    ['uniq -c', '      3 42\n'],
    ['grep -C', `${line(null)}--\n`],
    ['head -c', entryJson(entry).slice(0, 13)],
  ])('is rejected after %s', (_, text) => {
    expect(() => parseLines(text)).toThrow('is not a line of keys changes');
  });

  it.each([
    ['text', line(null)],
    ['coloured text', line(null).replace('/a', '\x1b[01;31m\x1b[K/a\x1b[m\x1b[K')],
    ['JSON', entryJson(entry)],
  ])('shows only the key of a line of %s', (_, text) => {
    const shown = parseLines(text).lines.get(42);
    const keys = [key, Buffer.from('/a'), Buffer.from('b\r19')];
    expect(keys.map((one) => shown?.names(one))).toEqual([true, false, false]);
  });

  /** Returns the candidates that the lines of revision 42 allow a revert to write. */
  const allowed = (text: string, candidates: string[]) => {
    const shown = parseLines(text).lines.get(42);
    return candidates.filter((one) =>
      [shown?.names, shown?.counts].some((has) => has?.(Buffer.from(one))),
    );
  };
  const deletion = (...names: string[]) => {
    const deleted = emptyEntry();
    for (const name of names) {
      addChange(deleted, { key: Buffer.from(name), kind: 'deleted', revision: 42 });
    }
    return deleted;
  };
  const lineOf = (one: HistoryEntry) =>
    textLine(one, { revisionChars: 2, timeChars: 1, maxKeys: MAX_CHANGES_NAMED });

  it.each(['a b', 'a  b', 'a ', '名\u3000', 'a (2)', 'a  (2 keys in b)', 'a and 2 more', 'a\\b'])(
    'shows a key whose name is "%s"',
    (name) => {
      const keys = [`/d/1/${name}`, `/d/2/${name}`];
      const alone = deletion(`/d/1/${name}`);
      expect(allowed(lineOf(deletion(...keys)), keys)).toEqual(keys);
      for (const summary of [null, entry.summary]) {
        expect(allowed(lineOf({ ...alone, summary }), keys)).toEqual([keys[0]]);
      }
    },
  );

  it('shows a key whose value looks like a count', () => {
    expect(allowed('42  -  created  /d/a  b  (3 keys in /d/)', ['/d/a', '/d/b'])).toEqual(['/d/a']);
  });

  it('does not take the first word of a name for a key', () => {
    const text = lineOf(deletion('/d/a (2)', '/d/b (2)'));
    expect(allowed(text, ['/d/a', '/d/a (2)', '/d/b'])).toEqual(['/d/a (2)']);
  });

  it('shows the keys of all lines of a revision, and counts a repeated line once', () => {
    const [a, b] = [lineOf(deletion('/a/1')), lineOf(deletion('/b/1'))];
    expect(allowed(a + b, ['/a/1', '/b/1', '/c/1'])).toEqual(['/a/1', '/b/1']);
    expect(parseLines(a + b + a).lines.get(42)?.count).toBe(2);
  });

  it.each([lineOf, entryJson])(
    'shows the entire folder of a net change of several keys',
    (print) => {
      const text = print({ ...deletion('/d/a', '/d/b', '/d/c'), isNet: true });
      expect(allowed(text, ['/d/short-lived', '/other'])).toEqual(['/d/short-lived']);
    },
  );

  it('does not show the keys that jq has removed from a line', () => {
    const { keys, ...others } = JSON.parse(entryJson(deletion('/a', '/b')));
    for (const fields of [others, { revision: 42 }]) {
      const text = JSON.stringify({ ...fields, keys: keys.slice(1) });
      expect(allowed(text, ['/a', '/b'])).toEqual(['/b']);
    }
  });

  it('is rejected if it is empty', () => {
    expect(() => parseLines('\n')).toThrow('standard input has no revisions');
  });
});
