import { expect, test } from 'vitest';
import { codeParts } from './code-parts.ts';

const words = (code: string) =>
  codeParts(code)
    .filter(({ isWord }) => isWord)
    .map(({ text }) => text);

test('a command can wrap between words, after the = of a flag, and between list items', () => {
  expect(words('etcdctl --endpoints=127.0.0.1:2379,b:1 watch --prefix a=b,c')).toEqual([
    'etcdctl',
    '--endpoints=',
    '127.0.0.1:2379,',
    'b:1',
    'watch',
    '--prefix',
    'a=b,c',
  ]);
  expect(words("export HOSTS=a:1,b:2 '--to=c'")).toEqual([
    ...['export', 'HOSTS=', 'a:1,', 'b:2', "'--to=", "c'"],
  ]);
});

test('the parts of any command add up to the original text, and are few', () => {
  for (const code of [
    '',
    ' ',
    'txn <<\'EOF\'\nmod("k") = "0"\n\n\nEOF',
    '--=,,',
    'x'.repeat(9_000),
  ]) {
    const parts = codeParts(code);
    expect(parts.map(({ text }) => text).join('')).toBe(code);
    expect(parts.length).toBeLessThan(50);
  }
});
