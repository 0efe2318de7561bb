import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { checkYaml } from './parsers.ts';

it.each([
  'a: 1\nb: 2\n"a": 3',
  'a:\n  - {b: 1, b: 2}\na: 1',
  'a: 1\n---\nb: 1\n&x b: 2',
  '? {a: 1, a: 2}\n: 3',
  '1: a\n0x1: b',
  'a: 1\na: 2\nb: [',
  'a: "\\q"\na: 2',
  '1: a\n"1": b\n.nan: c\n.nan: d',
  '- a: 1\n- a: 2',
  '!!pairs\n- a: 1\n- a: 2',
  '',
])('reports the same first error as the YAML library in %j', (text) => {
  const documents = [...parseAllDocuments(text, { prettyErrors: false, logLevel: 'silent' })];
  const [error] = documents.flatMap(({ errors }) => errors);
  const issue = checkYaml(text);
  expect([issue?.message, issue?.at]).toEqual([error?.message, error?.pos[0]]);
});
