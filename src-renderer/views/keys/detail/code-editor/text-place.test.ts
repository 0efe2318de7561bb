import { expect, test } from 'vitest';
import { offsetOf, placeOf } from './text-place.ts';

test('a position in JSON keeps its token and character in another layout with other escapes', () => {
  const shown = '{\n  "path": "/北京/word"\n}';
  const stored = String.raw`{"path":"\/\u5317\u4eac\/word"}`;
  const place = placeOf(shown, 'json', shown.indexOf('word'));
  expect(offsetOf(stored, 'json', place)).toBe(stored.indexOf('word'));
});

test('a position in other text keeps its line and column', () => {
  expect(offsetOf('n: 10\n\nab', 'yaml', placeOf('n: 9\n\nab', 'yaml', 7))).toBe(8);
});
