import { expect, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { Draft } from '../drafts/draft.svelte.ts';
import { renderNow } from '../render.ts';
import { offsetOf, placeOf } from './text-place.ts';

const data = { list: [1, {}, 'x'.repeat(50)], path: '/北京/word', last: 1 };
const compact = JSON.stringify(data);

test.each([
  ['compact', compact],
  ['compact with a final newline', `${compact}\n`],
  ['compact with a final CRLF', `${compact}\r\n`],
  ['escaped slashes', compact.replaceAll('/', '\\/')],
  ['two spaces with a final newline', `${JSON.stringify(data, null, 2)}\n`],
  ['four spaces', JSON.stringify(data, null, 4)],
  ['Python', compact.replace(/[,:]/g, '$& ').replace('北京', '\\u5317\\u4eac')],
])('an edit starts at the word that was read, and changes no other byte: %s', (_, stored) => {
  const value = utf8Encode(stored);
  const { text: shown } = renderNow(value, 'json') as { text: string };
  const draft = Draft.restore(new Draft({ key: value, value, modRevision: 1 }).record());
  expect(draft.text).toMatch(/^\{\n/);
  const at = offsetOf(draft.text, 'json', placeOf(shown, 'json', shown.indexOf('word')));
  draft.type(`${draft.text.slice(0, at)}s${draft.text.slice(at)}`);
  expect(draft.bytes).toEqual({ ok: true, bytes: utf8Encode(stored.replace('word', 'sword')) });
  expect(Draft.ofNewKey(value, value, undefined).bytes).toEqual({ ok: true, bytes: value });
});

test('a position in other text keeps its line and column', () => {
  expect(offsetOf('n: 10\n\nab', 'yaml', placeOf('n: 9\n\nab', 'yaml', 7))).toBe(8);
});
