import { expect, test } from 'vitest';
import { ChangeFilter } from '../changes/change-filter.ts';
import { utf8Encode } from '../escapes.ts';
import { percentDecoded } from './percent-escapes.ts';

test.each([
  ['dubbo%3A%2F%2F10.0.0.7%3a20880%2f', 'dubbo://10.0.0.7:20880/'],
  ['%E9%85%8D%e7%bd%ae%C3%A9%F0%9F%98%80', '配置é😀'],
  ['100%25', '100%'],
  ['a%253Ab', 'a%3Ab'],
  ['100%%20up%', '100% up%'],
])('%s is decoded once, as %s', (text, decoded) => {
  expect(percentDecoded(text)).toBe(decoded);
});

test.each([
  ['a lone percent sign', '100% %z %3'],
  ['invalid UTF-8', '%ff %E9%85 %C0%AF %ED%A0%80'],
  ['invisible characters', 'a%0Ab%00%E2%80%AE'],
  ['characters that no encoder escapes', '10%50 worker-%2d'],
])('decoding skips %s', (_, text) => {
  expect(percentDecoded(text)).toBe(text);
});

test('the filter of changes searches the decoded key only on request', () => {
  const key = utf8Encode('/providers/dubbo%3A%2F%2F10.0.0.7%3A20880');
  const change = { key, before: null, after: utf8Encode('ready'), revision: 2 };
  const passes = (words: string[], decodesKeys: boolean) =>
    new ChangeFilter({ words, decodesKeys }).testStored(change);
  expect(passes(['0.7:20880', '7%3a2', 'ready'], true)).toBe(true);
  expect(passes(['0.8:20880'], true)).toBe(false);
  expect(passes(['0.7:20880'], false)).toBe(false);
});
