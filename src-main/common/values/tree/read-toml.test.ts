// @module-tag integration
import { getStaticTOMLValue, parseTOML } from 'toml-eslint-parser';
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { pick } from '../testing/generated-values.ts';
import { readToml } from './read-toml.ts';
import { isScalar, type ValueNode } from './tree.ts';

const LINES = [
  ...['a', 'b', 'a.a', 'a.b', 'a.b.a'].flatMap((path) => [`[${path}]`, `[[${path}]]`]),
  ...['a = 1', 'b = 2', 'b.a = 3', 'b = {a = 4}', 'a = [\n[5]\n]', 'b = """\n[a]\n"""', ' [[a]]'],
  ...[
    '"a" . \'b\' = "\\"#]"',
    'a = [1, # ]\n{b.a = 2},]',
    "b = '''x''''",
    '[ "b" ] # [a]',
    'a = ""',
  ],
];

function dataOf(node: ValueNode): unknown {
  if (isScalar(node)) return node.isQuoted ? node.value : Number(node.value);
  if (node.kind === 'list') return node.children.map(dataOf);
  return Object.fromEntries(node.children.map((one) => [one.name, dataOf(one)]));
}

it('agrees with another parser about tables that extend or repeat each other', () => {
  const counts = { valid: 0, invalid: 0 };
  const attempt = (read: () => unknown) => {
    try {
      return read();
    } catch {
      return 'invalid';
    }
  };
  for (let seed = 1; seed <= 1000; seed++) {
    const random = seededRandom(seed);
    const text = Array.from({ length: 4 }, () => pick(random, LINES)).join('\n');
    const expected = attempt(() => getStaticTOMLValue(parseTOML(text)));
    counts[expected === 'invalid' ? 'invalid' : 'valid']++;
    const data = attempt(() => dataOf(readToml(text).documents[0] as ValueNode));
    expect(data, text).toEqual(expected);
  }
  expect(Math.min(counts.valid, counts.invalid)).toBeGreaterThan(200);
});

it('counts lines from the start of the text', () => {
  const { documents, comments } = readToml('[a]\r\nx = 1\r\n\r\n[b]\r\ny = [\r\n2] # note\r\n');
  expect(documents[0]?.children[1]?.children[0]).toMatchObject({ line: 5, lastLine: 6 });
  expect(comments).toMatchObject([{ line: 6, value: '# note' }]);
});

it('keeps every digit, and the time of a date', () => {
  const { documents } = readToml('a = [1.10, 9_007_199_254_740_993, 1979-05-27 07:32:00Z, -inf]');
  const values = documents[0]?.children[0]?.children.map(({ value }) => value);
  expect(values).toEqual(['1.10', '9_007_199_254_740_993', '1979-05-27 07:32:00Z', '-inf']);
});
