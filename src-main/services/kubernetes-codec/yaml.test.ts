import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { seededRandom } from '#base/prng.ts';
import { toYaml } from './yaml.ts';

it('orders keys and indents lists as kubectl does', () => {
  const value = { b10: [], b9: {}, B: [{ y1: null, x: [1, [true]] }], _: 1e-7 };
  expect(toYaml(value)).toBe(
    '_: 1e-07\nB:\n- x:\n  - 1\n  - - true\n  y1: null\nb9: {}\nb10: []\n',
  );
});

it.each([
  ['on', '"on"'],
  ['', '""'],
  ['0755', '"0755"'],
  ['1:30', '"1:30"'],
  ['2026-01-02T03:04:05Z', '"2026-01-02T03:04:05Z"'],
  ['10.0.0.1', '10.0.0.1'],
  ['*', "'*'"],
  ['a: b', "'a: b'"],
  ['a\tb', '"a\\tb"'],
  ['a\nb', '|-\n  a\n  b'],
  [' a\n\n', '|2+\n   a\n'],
])('writes %j as %j', (text, expected) => {
  expect(toYaml({ k: text })).toBe(`k: ${expected}\n`);
});

it('folds long lines, unless that is turned off', () => {
  const k = 'word '.repeat(20).trim();
  expect(toYaml({ k })).toBe(`k: ${'word '.repeat(16).trim()}\n  word word word word\n`);
  expect(toYaml({ k }, { fold: false })).toBe(`k: ${k}\n`);
});

it('writes any text so that it parses back unchanged', () => {
  const random = seededRandom(5);
  const pieces = [
    ...'   \n\t\'"\\#:-?[{|>%1é🙂\u2028',
    'word',
    'a-rather-long-word-to-cause-folding',
  ];
  const text = () =>
    Array.from({ length: random.below(30) }, () => pieces[random.below(pieces.length)]).join('');
  for (let i = 0; i < 400; i++) {
    const value = { list: [{ [text()]: text() }, text()] };
    expect(parse(toYaml(value))).toEqual(value);
  }
});
