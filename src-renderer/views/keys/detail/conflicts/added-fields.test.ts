import { describe, expect, test } from 'vitest';
import { MergeModel } from './merge.svelte.ts';

describe.each([
  ['TOML', '[log]\n<level = "info"\nformat = "text"\n>[db]\nport = 1\n', 'max-days = N\n'],
  ['TOML tables', 'a = 1\n<[b]\nn = 1\n[c]\nn = 1\n>', '[log]\ndays = N\n'],
  ['INI', '[log]\n<level=info\nformat=text\n>', 'days=N\n'],
  ['my.cnf', '[mysqld]\n<skip-name-resolve\nport=1\n>', 'days=N\n'],
  ['properties', '<a.level=1\nb.format=2\n>', 'log.days=N\n'],
  ['.env', '<LEVEL=info\nFORMAT=text\n>', 'DAYS=N\n'],
  ['YAML', 'log:\n<  level: info\n  format: text\n>', '  keep:\n    days: N\n'],
])('a field that both sides add in %s', (_, text, field) => {
  const version = (first = '', last = '') => text.replace('<', first).replace('>', last);
  const added = (days: number) => field.replace('N', String(days));

  test('is one conflict, and either choice stores it once', () => {
    const model = new MergeModel(version(), version('', added(30)), version(added(7)));
    expect([model.conflicts, model.decisions.length, model.text]).toEqual([
      1,
      1,
      version(added(7)),
    ]);
    model.choose(0, 'theirs');
    expect(model.text).toBe(version(added(30)));
  });

  test('is stored once if its value is the same', () => {
    const model = new MergeModel(version(), version('', added(7)), version(added(7)));
    expect([model.conflicts, model.text]).toEqual([0, version(added(7))]);
  });

  test('is no conflict with a field of another name', () => {
    const other = added(30).replace(/max-days|log\]|log\.days|keep|^days/i, (name) =>
      name.replace(/\w+(?=\]?$)/, 'X'),
    );
    const model = new MergeModel(version(), version('', other), version(added(7)));
    expect([model.conflicts, model.text]).toEqual([0, version(added(7), other)]);
  });
});

test('keeps the other lines that were added with a conflicting field', () => {
  const model = new MergeModel('a=1\nb=1\n', 'a=1\nb=1\nn=2\nt=1\n', 'm=1\nn=3\na=1\nb=1\n');
  model.choose(0, 'theirs');
  expect([model.conflicts, model.text]).toEqual([1, 'm=1\nn=2\na=1\nb=1\nt=1\n']);
});

test('finds no conflict in the same name in two sections or two items', () => {
  const toml = (first: string, second: string) => `[[s]]\nid = 1\n${first}[[s]]\nid = 2\n${second}`;
  const model = new MergeModel(toml('', ''), toml('n = 1\n', ''), toml('', 'n = 2\n'));
  expect([model.conflicts, model.text]).toEqual([0, toml('n = 1\n', 'n = 2\n')]);
});

test.each([
  ['on the line of a dash', '- n: 1\n  id: a\n  w: 1\n  z: 1\n- id: b\n'],
  ['with other indentation', '-   id: a\n    n: 1\n    w: 1\n    z: 1\n- id: b\n'],
])('leaves a field %s in its place, so that either choice is a version', (_, first) => {
  const base = '- id: a\n  w: 1\n  z: 1\n- id: b\n';
  const last = base.replace('z: 1\n', 'z: 1\n  n: 2\n');
  for (const [theirs, mine] of [
    [first, last],
    [last, first],
  ] as const) {
    const model = new MergeModel(base, theirs, mine);
    expect([model.conflicts, model.text]).toEqual([1, mine]);
    model.choose(0, 'theirs');
    expect(model.text).toBe(theirs);
  }
});
