import { expect, it } from 'vitest';
import { displayBytes, utf8Encode } from '../bytes.ts';
import { exactKeyParts, exactLines, exactParts } from './exact-parts.ts';

/** Renders the parts as text, with marks in brackets. */
const rendered = (parts: ReturnType<typeof exactParts>) =>
  parts.map(({ text, mark }) => (mark === null ? text : `[${mark}]`)).join('');
const copied = (parts: ReturnType<typeof exactParts>) => parts.map(({ text }) => text).join('');

it.each([
  ['/config/a b', '/config/a b'],
  ['C:\\new', 'C:\\new'],
  [' a  b ', '[·]a[··]b[·]'],
  ['a\nb\x1b[1m', 'a[\\n]b[\\x1b][1m'],
  ['a\u202eb\\x1b', 'a[\\xe2\\x80\\xae]b\\x1b'],
  ['', ''],
])('%j is shown with its invisible characters marked, and copied unchanged', (text, expected) => {
  const parts = exactParts(displayBytes(utf8Encode(text)));
  expect(rendered(parts)).toBe(expected);
  expect(copied(parts)).toBe(text);
});

it('invalid UTF-8 is copied as the displayed escape', () => {
  expect(copied(exactParts(displayBytes(Uint8Array.of(0x61, 0xff))))).toBe('a\\xff');
});

it('slicing does not split an escape, or mark an inner space as trailing', () => {
  const shown = displayBytes(utf8Encode('my key\nx'));
  expect(rendered(exactParts(shown, 0, 3))).toBe('my ');
  expect(rendered(exactParts(shown, 3))).toBe('key[\\n]x');
  expect(rendered(exactParts(shown, 0, 7))).toBe('my key[\\n]');
  expect(rendered(exactParts(shown, 7))).toBe('x');
});

it('a series of escapes can be sliced between two of them', () => {
  const shown = displayBytes(Uint8Array.of(0xfd, 0xfe, 0xff));
  expect(rendered(exactParts(shown, 0, 4))).toBe('[\\xfd]');
  expect(rendered(exactParts(shown, 4))).toBe('[\\xfe\\xff]');
});

it('multi-line text keeps its indentation and line breaks', () => {
  const text = '{\n  "a":  "\u200b\\n",\t1 \n}';
  expect(rendered(exactLines(text))).toBe('{\n  "a":  "[\\xe2\\x80\\x8b]\\n",\t1[·]\n}');
  expect(copied(exactLines(text))).toBe(text);
});

it('a key is shown with its percent escapes decoded, and copied unchanged wherever it is sliced', () => {
  const key = 'a%3A%2fb\n100%25%E9%85%8D%20%';
  const shown = displayBytes(utf8Encode(key));
  expect(rendered(exactKeyParts(shown))).toBe('a[:/]b[\\n]100[%配·]%');
  for (let at = 0; at <= shown.length; at++) {
    expect(copied([...exactKeyParts(shown, 0, at), ...exactKeyParts(shown, at)])).toBe(key);
  }
});
