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

/** Returns the keys that the lines choose from a revision. */
function chosen(text: string, entry: HistoryEntry, rules: Partial<LineRules> = {}) {
  const lines = parseLines(text).lines.get(42) ?? [];
  const all = { filter: ALL, isNarrowed: false, ...rules };
  const { changes } = chooseKeys(entry, lines, all);
  return changes.map(({ key }) => Buffer.from(key).toString('latin1'));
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

  it('chooses its key as JSON', () => {
    for (const name of names) expect(chosen(entryJson(deletion([name])), entry)).toEqual([name]);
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
  it.each([{}, { isNet: true } as const])('is refused in every form (%j)', (net) => {
    const large = { ...deletion(numbered('/d/', 75), MAX_CHANGES_NAMED), ...net };
    expect(keyLines(large, LAYOUT)).toContain('42  -  deleted  /d/…  (');
    const lines = [large, { ...deletion(['/d/a', '/d/b']), ...net }].flatMap((entry) => [
      entryJson(entry),
      ...[80, 55].map((columns) => terminalLine(entry, LAYOUT, columns)),
    ]);
    for (const line of [...lines, keyLines(large, LAYOUT)]) {
      expect(() => parseLines(line), line).toThrow('stands for several keys of revision 42');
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
    'names the keys of a failover in %i columns, if the lease has %s',
    (columns, state, text) => {
      const names = ['/service/db/leader', '/service/db/members/pg1'];
      const lease = { id: '7a26', state, hasOutlivedKey: false, renewedAtMs: null };
      const entry = { ...deletion(names), lease };
      const line = terminalLine(entry, LAYOUT, columns);
      expect(line).toBe(`42  -  deleted  ${text}\n`);
      expect(chosen(keyLines(entry, LAYOUT), deletion([...names, '/other']))).toEqual(names);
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
