import { ChangeSet, Text } from '@codemirror/state';
import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { MAX_EDITS } from '#lib/text/line-diff.ts';
import { editsBetween, MAX_COMPARED_CHARS, MAX_COMPARED_PASSAGES } from './text-edits.ts';

/** Checks that the edits give the new text, and returns them. */
function changesOf(before: string, after: string): ChangeSet {
  const changes = ChangeSet.of(editsBetween(before, after), before.length);
  expect(changes.apply(Text.of(before.split('\n'))).toString()).toBe(after);
  return changes;
}

function expectToKeep(word: string, before: string, after: string): void {
  const changes = changesOf(before, after);
  const from = before.indexOf(word);
  const kept = [changes.mapPos(from, 1), changes.mapPos(from + word.length, -1)];
  expect(kept).toEqual([after.indexOf(word), after.indexOf(word) + word.length]);
}

const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('\n');

test('turns any text into any other', () => {
  const random = seededRandom(1);
  const parts = ['\n', '\n', '\n', 'a', 'b', ' ', '🙂', '"'];
  const text = () =>
    Array.from({ length: random.below(12) }, () => parts[random.below(parts.length)]).join('');
  for (let i = 0; i < 3_000; i++) changesOf(text(), text());
});

test.each([
  ['lines at the top and the bottom', 'a: 1\nkept\nb: 1', 'a: 22\nkept\nb: 22'],
  ['both ends of one line', '{"a":1,"kept":0,"b":1}', '{"a":22,"kept":0,"b":22}'],
  ['its line, below a new one', 'top\n1 kept 1\nend', 'top\nnew\n22 kept 22\nend'],
])('keeps a word after a change of %s', (_, before, after) => expectToKeep('kept', before, after));

test('moves the start of a line below the lines that are inserted before it', () => {
  expect(changesOf('a\nb', 'a\nnew\nb').mapPos(2, -1)).toBe(6);
});

test.each([
  ['passages', MAX_COMPARED_PASSAGES + 10],
  ['edits', MAX_EDITS + 10],
])('keeps a word in more changed lines than the limit on %s', (_, count) => {
  const version = (n: number) => lines(count, (i) => `item${i}x: ${n}`);
  expectToKeep(`item${count - 3}x`, version(1), version(22));
  expectToKeep(`item${count - 3}x`, version(1), `${version(22)}\nmore`);
  expectToKeep(`item${count - 3}x`, `${version(1)}\nmore`, version(22));
});

test('replaces the middle of a line that is too long to compare by words', () => {
  const filler = 'x '.repeat(MAX_COMPARED_CHARS / 2);
  expect(editsBetween(`a 1 ${filler}1 z`, `a 2 ${filler}2 z`)).toHaveLength(1);
  expectToKeep('z', `a 1 ${filler}1 z`, `a 22 ${filler}22 z`);
});
