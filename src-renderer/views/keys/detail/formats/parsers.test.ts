import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { plainSummaryOf } from '#common/values/summary.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { checkYaml } from './parsers.ts';

function describeEdit(before: string, after: string) {
  const values = { before: utf8Encode(before), after: utf8Encode(after) };
  return plainSummaryOf(utf8Encode('/app.yaml'), values);
}

it.each([
  ['hosts: [\n  a,\n  b\n]\n', null],
  ['db:\n  hosts: [\n    a,\n  ]\n  tags: {\n    a: 1\n  }\n', null],
  ['hosts: [\r\n  a, # first\r\n]\r\n', null],
  ['1: a\n"1": b', null],
  ['a: {{ .Values.a }}', null],
  ['a: !Ref [x]', null],
  ['', null],
  ['hosts: [\n  a\n]\nb: [1\nc: 2', 5],
  ['a: b\n]\n', 2],
  ['a: 1\nb: 2\n"a": 3', 3],
  ['a: !Ref [x]\nb: 1\nb: 2', 3],
  ['a: 1\n---\nb: 1\n&x b: 2', 4],
  ['a: 1\nb: *x', 2],
  ['a:\n\tb: 1', 2],
  ['a: b: c', 1],
  ['a: "\\q"', 1],
])('gives the verdict of the descriptions on %j', (text, line) => {
  expect(checkYaml(text)?.line ?? null).toBe(line);
  const { brokenFormat } = describeEdit('hosts: [a, b]\n', text);
  expect(brokenFormat).toBe(line === null ? undefined : 'YAML');
});

it('reads a closing bracket below its name, and keeps the brackets in a block of text', () => {
  const rest = 'empty:\nscript: |\n  if x {\n    y\n  }\n  ]\nport: 1\n';
  const [before, after] = [`hosts: [a, b]\n${rest}`, `hosts: [\n  a,\n  b\n]\n${rest}`];
  expect(parse(after)).toEqual(parse(before));
  expect(describeEdit(before, after).isReformatted).toBe(true);
});
