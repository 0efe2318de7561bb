// @module-tag integration
import { expect, test } from 'vitest';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { applyEdits, type TextInput } from '../code-editor/text-edits.ts';
import { renderNow } from '../render.ts';
import { carryInput } from './carry-input.ts';
import { Draft } from './draft.svelte.ts';

const data = { list: [1, {}, 'x'.repeat(50)], path: '/北京🙂/word', last: 1 };
const compact = JSON.stringify(data);
const LAYOUTS = [
  ['compact', compact],
  ['short', '{"a":[1,2],"b":"word"}'],
  ['compact with a final newline', `${compact}\n`],
  ['compact with a final CRLF', `${compact}\r\n`],
  ['escaped slashes', compact.replaceAll('/', '\\/')],
  ['two spaces with a final newline', `${JSON.stringify(data, null, 2)}\n`],
  ['four spaces and CRLF', JSON.stringify(data, null, 4).replaceAll('\n', '\r\n')],
  ['spaces around every token', ' { "a" : [ 1 , 2 ] , "b" : "word" } '],
  ['Python', compact.replace(/[,:]/g, '$& ').replace('北京🙂', '\\u5317\\u4eac\\ud83d\\ude42')],
];

function open(stored: string) {
  const value = utf8Encode(stored);
  const { text: shown } = renderNow(value, 'json') as { text: string };
  return { shown, draft: Draft.restore(new Draft({ key: value, value, modRevision: 1 }).record()) };
}

function typeOver(text: string, from: number, to: number, insert: string): TextInput {
  const caret = from + insert.length;
  return { text, edits: [{ from, to, insert }], selection: { anchor: caret, head: caret } };
}

test.each(LAYOUTS)('typing over a word changes no other byte: %s', (_, stored) => {
  const { shown, draft } = open(stored);
  const at = shown.indexOf('word');
  const input = carryInput(typeOver(shown, at, at + 4, 'new'), draft.text, 'json');
  draft.type(applyEdits(input ?? expect.unreachable()));
  expect(draft.bytes.ok && utf8Decode(draft.bytes.bytes)).toBe(stored.replace('word', 'new'));
  const value = utf8Encode(stored);
  expect(Draft.ofNewKey(value, value, undefined).bytes).toEqual({ ok: true, bytes: value });
});

test.each(LAYOUTS)('every range is replaced as shown, and the caret follows: %s', (_, stored) => {
  const { shown, draft } = open(stored);
  const contentOf = (text: string) =>
    text.replace(/\\u\w{4}|\\\//g, (one) => JSON.parse(`"${one}"`)).replace(/\s/g, '');
  const wrong: string[] = [];
  for (let from = 0; from <= shown.length; from++) {
    for (let to = from; to <= Math.min(shown.length, from + 12); to++) {
      const typed = typeOver(shown, from, to, '§');
      const input = carryInput(typed, draft.text, 'json');
      const text = input === null ? '' : applyEdits(input);
      const isRight = contentOf(text) === contentOf(applyEdits(typed));
      if (!isRight || input?.selection.head !== text.indexOf('§') + 1) wrong.push(`${from}-${to}`);
    }
  }
  expect(wrong).toEqual([]);
});

test('a selection keeps its direction, and includes no whitespace that was not shown', () => {
  const { shown, draft } = open('{"a" : 1 , "b" : 2}');
  const at = shown.indexOf(',');
  const input = { text: shown, edits: [], selection: { anchor: at + 1, head: at } };
  expect(carryInput(input, draft.text, 'json')?.selection).toEqual({ anchor: 10, head: 9 });
});

test('an input is refused inside nested JSON that is shown unescaped, but not beside it', () => {
  const { shown, draft } = open(String.raw`{"inner":"{\"a\":\"\\u5317 word\"}","b":"next"}`);
  const carry = (word: string) => {
    const at = shown.indexOf(word);
    return carryInput(typeOver(shown, at, at + 4, 'x'), draft.text, 'json');
  };
  expect(shown).toContain('北 word');
  expect(carry('word')).toBeNull();
  expect(applyEdits(carry('next') ?? expect.unreachable())).toBe(draft.text.replace('next', 'x'));
});

test('an input is refused for another text', () => {
  expect(carryInput(typeOver('a: 1', 3, 4, '2'), 'a:  1', 'yaml')).toBeNull();
  expect(carryInput(typeOver('[1, 2]', 4, 5, '3'), '[0,1,2]', 'json')).toBeNull();
});
