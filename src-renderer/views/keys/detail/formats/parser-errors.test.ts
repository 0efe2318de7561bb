import { expect, it } from 'vitest';
import { check } from '../code-editor/languages.ts';
import { parserErrorInChinese } from './parser-errors.ts';

it.each([
  ['json', '{"a": 1,}', '此处应为双引号中的属性名'],
  ['json', '{"a": }', '此处不应有 }'],
  ['yaml', 'a: 1\na: 2', '键重复'],
  ['xml', '<a></b></a>', '</b> 没有对应的开始标签'],
] as const)('translates the %s error in %j', async (language, text, chinese) => {
  expect(parserErrorInChinese((await check(language, text))?.message ?? '')).toBe(chinese);
});

it('keeps an unknown error in English', () => {
  expect(parserErrorInChinese('Something new')).toBe('Something new');
});
