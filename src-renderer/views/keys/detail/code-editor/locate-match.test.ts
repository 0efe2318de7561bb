import { expect, test } from 'vitest';
import { locateBytes, locateMatch, MAX_OCCURRENCES } from './locate-match.ts';

/** Each text marks the expected range with « and ». */
test.each([
  ['formatted JSON', '{\n  «"port": 80»\n}', '{', '"port":80', '}'],
  ['YAML of stored JSON', 'a: 1\n«host: db»\n', '{"a":1,', '"host":"db"', '}'],
  ['a folded line', 'note: «two\n  words»', 'note: ', 'two words', ''],
  ['another case, without context', 'a «Db» db', '', 'db', ''],
  ['the same case', 'x db. x «DB».', 'x ', 'DB', '.'],
  ['the occurrence with its context', '"id": 12,\n"n": «12»,\n"z"', '"n":', '12', ',"z"'],
  ['a changed context', 'at: 99\nhost: «db»', 'at: 1\nhost: ', 'db', ''],
  ['the syntax of a pattern', 'aab «(a+)+[»', '', '(a+)+[', ''],
  ['other scripts', '城市: «北京🙂»', '城市:', '北京🙂', ''],
])('finds a match in %s', (_, marked, before, match, after) => {
  const range = { from: marked.indexOf('«'), to: marked.indexOf('»') - 1 };
  expect(locateMatch(marked.replace(/[«»]/g, ''), { before, match, after })).toEqual(range);
});

test.each(['gone', '', ' '])('finds nothing for %j', (match) => {
  expect(locateMatch('a b', { before: '', match, after: '' })).toBeNull();
});

test('counts the bytes before a match in a binary value', () => {
  const value = Buffer.concat([Buffer.from([0, 0xff]), Buffer.from('é北京')]);
  expect(locateBytes(value, { before: '', match: '北京', after: '' })).toBe(4);
  expect(locateBytes(value, { before: '', match: 'gone', after: '' })).toBe(-1);
});

test('compares the context of a limited number of occurrences', () => {
  const text = `${'x '.repeat(MAX_OCCURRENCES)}last x`;
  expect(locateMatch(text, { before: 'last ', match: 'x', after: '' })?.from).toBe(0);
});
