// @module-tag integration
import { parse } from 'smol-toml';
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { pick } from '../testing/generated-values.ts';
import { readToml } from './read-toml.ts';
import { isScalar, type ValueNode } from './tree.ts';

const LINES = [
  ...['a', 'b', 'a.a', 'a.b', 'a.b.a'].flatMap((path) => [`[${path}]`, `[[${path}]]`]),
  ...['a = 1', 'b = 2', 'b.a = 3', 'b = {a = 4}', 'a = [\n[5]\n]', 'b = """\n[a]\n"""', ' [[a]]'],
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
    const expected = attempt(() => parse(text));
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
