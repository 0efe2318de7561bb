import { describe, expect, it } from 'vitest';
import { ChangeFilter } from './change-filter.ts';
import { termPattern } from './field-term.ts';
import { typedWords } from './typed-words.ts';

it.each([
  ['    "upstream_id": "4",', ['"upstream_id": "4"']],
  ['routes "a" :4 "eu west" "b":true', ['routes', '"a" :4', 'eu west', '"b":true']],
  ['"desc": "a: \\"b\\", c" eu', ['"desc": "a: \\"b\\", c"', 'eu']],
  ['"a": 1,   "b": null   },   "c": -1.5e3', ['"a": 1', '"b": null', '"c": -1.5e3']],
  ['  "upstream": {', ['"upstream": {']],
  ['"hosts": [  "a",  "b"  ], eu', ['"hosts": [  "a",  "b"  ]', 'eu']],
  ['{"a":1} eu', ['{"a":1}', 'eu']],
  ['"port": eu', ['"port":', 'eu']],
  ['"port": 80x', ['"port":', '80x']],
  ['"host": "port":', ['"host":', '"port":']],
  ['[ { a, }', ['[', '{', 'a,', '}']],
])('splits %j', (text, words) => {
  expect(typedWords(text)).toEqual(words);
});

describe.each([
  [
    '"id": "4"',
    ['{"id":"4"}', '{\n\t"id" :\r\n"4"\n}', '[{"a":{"id":"4"}}]'],
    ['{"id":"40"}', '{"id":4}', '{"uid":"4"}', '{"ID":"4"}'],
  ],
  [
    '"id": 4',
    ['{"id":4,"b":1}', '"id": 4\n"b": 1'],
    ['{"id":40}', '{"id":4.5}', '{"id":4e3}', '{"id":-4}', '{"id":"4"}'],
  ],
  ['"on": true', ['{"on":true}'], ['{"on":"true"}', '{"on":false,"b":true}']],
  ['"a": "x y"', ['{"a":"x y"}'], ['{"a":"x  y"}', '{"a":"X y"}']],
  ['"a": "(.*)"', ['{"a":"(.*)"}'], ['{"a":"b"}']],
  ['"a": "chec', ['{"a":"checkout"}'], ['{"a":"b","c":"checkout"}']],
  ['"a": {', ['{"a":{"b":1}}'], ['{"a":[{}]}']],
  ['"a": []', ['{"a":[ ]}'], ['{"a":[1]}']],
  ['"a": [ 80', ['{"a":[80,443]}'], ['{"a":[8080]}']],
  ['{"a": 1}', ['{"a":1}'], ['{"a":1,"b":2}']],
])('the term %s', (term, matching, others) => {
  it('matches only that field and value', () => {
    expect([...matching, ...others].filter((text) => termPattern(term).test(text))).toEqual(
      matching,
    );
  });
});

it('filters changes by a field of the new or the previous value, and never by a summary', () => {
  const filter = new ChangeFilter({ words: typedWords('routes "id": 4') });
  const key = Buffer.from('/routes/1');
  const passes = (before: string, after: string) =>
    filter.testStored({ key, before: Buffer.from(before), after: Buffer.from(after), revision: 2 });
  expect(passes('{"id":4}', '{"id":5}')).toBe(true);
  expect(passes('{"id":5}', '{"id":4}')).toBe(true);
  expect(passes('{"id":5,"code":4}', '{"id":40}')).toBe(false);
  expect(filter.hasWords([key], { left: '{"id": 40}', right: null, lines: 0 })).toBe(false);
});
