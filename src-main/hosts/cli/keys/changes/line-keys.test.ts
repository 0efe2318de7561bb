import { describe, expect, it } from 'vitest';
import { type HistoryEntry, MAX_CHANGES_NAMED } from '#contract/history/history.ts';
import { addChange, emptyEntry } from '#services/history/entry.ts';
import { chooseKeys, type LineRules } from './line-keys.ts';
import { entryJson, keyLines, terminalLine } from './lines.ts';
import { parseLines } from './revisions.ts';

const LAYOUT = { revisionChars: 2, timeChars: 1 };
const ALL = { prefix: new Uint8Array(), isKey: false, onlyDeletions: false };
const bytes = (name: string) => Buffer.from(name, 'latin1');
const numbered = (folder: string, length: number) => Array.from({ length }, (_, i) => folder + i);

function deletion(names: string[], maxNamed = Number.POSITIVE_INFINITY): HistoryEntry {
  const entry = emptyEntry();
  for (const name of names) {
    addChange(entry, { key: bytes(name), kind: 'deleted', revision: 42 }, maxNamed);
  }
  return entry;
}

/** Returns the keys that the lines choose from a revision, or null for all of them. */
function chosen(text: string, entry: HistoryEntry, rules: Partial<LineRules> = {}) {
  const lines = parseLines(text).lines.get(42) ?? [];
  const all = { filter: ALL, isNarrowed: false, again: '', ...rules };
  const { changes } = chooseKeys(entry, lines, all);
  return changes?.map(({ key }) => Buffer.from(key).toString('latin1')) ?? null;
}

/** Formats a transaction as version 0.11.0 did in a pipe. */
function releasedLine(names: string[], folder: string): string {
  const more = names.length > MAX_CHANGES_NAMED ? ` and ${names.length - 50} more` : '';
  const listed = names.slice(0, MAX_CHANGES_NAMED).join(' ');
  return `42  -  deleted  ${listed}${more}  (${names.length} keys in ${folder})`;
}

describe('the line of one key', () => {
  const names = [
    ...['/a', '/a ', '/a  ', ' /a', '/a b', '/a  b', '/a\tb', '/a\nb', '/a\r', '/a\xff', '/a1'],
    ...['/a  (1 of 2)', '/a  (2 keys in /)', '/a and 2 more', '/a\\b', '-', '{'],
  ];
  const entry = deletion(names);

  it.each([{}, { escapes: true } as const])('chooses only that key (%j)', (escaping) => {
    const lines = keyLines(entry, { ...LAYOUT, ...escaping }).split('\n');
    for (const [i, name] of names.entries()) {
      expect(chosen(lines[i] ?? '', entry), lines[i]).toEqual([name]);
      expect(chosen(`${lines[i]}\r\n`, entry, escaping), lines[i]).toEqual([name]);
    }
  });

  it('chooses its key after grep has coloured it', () => {
    const line = '42  -  deleted  \x1b[01;31m\x1b[K/a\x1b[m\x1b[K1  (1 of 2)';
    expect(chosen(line, entry)).toEqual(['/a1']);
  });

  it('chooses its key if the value looks like a count', () => {
    const line = '42  -  deleted  /d/a  b  (3 keys in /d/)';
    expect(chosen(line, deletion(['/d/a', '/d/b']))).toEqual(['/d/a']);
  });

  it.each(['/a', '/unknown  (1 of 2)', '/a1 (1 of 2)'])('is refused as "%s"', (text) => {
    expect(() => chosen(`42  -  deleted  ${text}`, entry)).toThrow('does not match');
  });

  it('is left out if the filters exclude its key', () => {
    const filter = { ...ALL, prefix: bytes('/a'), onlyDeletions: true };
    const lines = '42  -  deleted  /b  (1 of 3)\n42  -  created  /a2  (2 of 3)';
    expect(chosen(lines, entry, { filter })).toEqual([]);
  });

  it('is refused if another key prints alike, unless both have a line or --escapes is set', () => {
    const alike = deletion(['/a\n', '/a\\n']);
    const plain = keyLines(alike, LAYOUT);
    expect(chosen(plain, alike)).toHaveLength(2);
    expect(() => chosen(plain.split('\n')[0] ?? '', alike)).toThrow('can mean');
    const [line = ''] = keyLines(alike, { ...LAYOUT, escapes: true }).split('\n');
    expect(chosen(line, alike, { escapes: true })).toEqual(['/a\n']);
  });
});

describe('the line of several keys', () => {
  it.each(['a b', 'a  b', 'a ', 'a (2)', 'a  (2 keys in b)', 'a and 2 more', 'a\\b'])(
    'of version 0.11.0 chooses the keys named "%s"',
    (name) => {
      const names = [`/d/1/${name}`, `/d/2/${name}`];
      expect(chosen(releasedLine(names, '/d/'), deletion([...names, '/d/1/a', '/e']))).toEqual(
        names,
      );
    },
  );

  it('chooses the keys that it only counts', () => {
    const names = numbered('/d/', 75);
    const entry = deletion([...names, '/e/other']);
    const onTerminal = [80, 50].map((columns) => terminalLine(deletion(names), LAYOUT, columns));
    for (const line of [releasedLine(names, '/d/'), ...onTerminal]) {
      expect(chosen(line, entry), line).toEqual(names);
    }
    const json = entryJson(deletion(names, MAX_CHANGES_NAMED));
    expect(chosen(json, deletion(names))).toEqual(names);
  });

  it('is refused with the prefix of its keys if the revision has more in their folder', () => {
    const names = numbered('/d/a', 75);
    const hint = expect.stringMatching(/keys revert 42 --prefix \/d\/a --deleted$/);
    expect(() => chosen(releasedLine(names, '/d/'), deletion([...names, '/d/b']))).toThrow(
      expect.objectContaining({ hint }),
    );
  });

  it('names no key of a revision that is too large, and chooses all of them', () => {
    const large = deletion(numbered('/d/', 75), MAX_CHANGES_NAMED);
    const line = keyLines(large, LAYOUT);
    expect(line).toBe('42  -  deleted  /d/…  (75 keys in /d/)\n');
    expect(chosen(line, large)).toBeNull();
    const hint = expect.stringContaining('keys revert 42 --prefix /d/7');
    const part = '42  -  deleted  /d/7  (1 of 6)';
    expect(() => chosen(part, large)).toThrow(expect.objectContaining({ hint }));
  });

  it('stands for the entire folder if it is a net change', () => {
    const net: HistoryEntry = { ...deletion(['/d/a', '/d/b']), isNet: true };
    const exact = deletion(['/d/a', '/d/b', '/d/short-lived', '/other']);
    for (const line of [terminalLine(net, LAYOUT, 80), entryJson(net)]) {
      expect(chosen(line, exact)).toEqual(['/d/a', '/d/b', '/d/short-lived']);
    }
  });

  it.each([
    [
      120,
      'ended',
      '/service/db/leader /service/db/members/pg1  (2 keys on one lease in /service/db/)',
    ],
    [80, 'ended', '/service/db/{leader,members/pg1}  (2 keys on one lease)'],
    [80, 'expired', '/service/db/{leader,members/pg1}  (2 keys on one expired lease)'],
    [64, 'ended', '/service/db/{leader,…}  (2 keys on one lease)'],
  ] as const)(
    'names and chooses the keys of a failover in %i columns, if the lease has %s',
    (columns, state, text) => {
      const names = ['/service/db/leader', '/service/db/members/pg1'];
      const lease = { id: '7a26', state, hasOutlivedKey: false, renewedAtMs: null };
      const entry = { ...deletion(names), lease };
      const line = terminalLine(entry, LAYOUT, columns);
      expect(line).toBe(`42  -  deleted  ${text}\n`);
      for (const lines of [line, keyLines(entry, LAYOUT)]) {
        expect(chosen(lines, deletion([...names, '/other']))).toEqual(names);
      }
    },
  );

  it('does not choose the keys that jq has removed', () => {
    const entry = deletion(['/a', '/b']);
    const { keys, ...others } = JSON.parse(entryJson(entry));
    for (const fields of [others, { revision: 42 }]) {
      expect(chosen(JSON.stringify({ ...fields, keys: keys.slice(1) }), entry)).toEqual(['/b']);
    }
  });
});
