import { expect, it } from 'vitest';
import { diffTexts } from './aligned-diff.ts';
import { formatJson } from './json-text.ts';

const diffOf = (before: string, after: string) => {
  const diff = diffTexts(formatJson(before).split('\n'), formatJson(after).split('\n'));
  const changed = diff.rows.flatMap((row) =>
    row.sign === '-' || row.sign === '+' ? row.sign + row.text.trim() : [],
  );
  return { changed, isAligned: diff.stored !== undefined };
};

it('aligns the members of reordered JSON, also in lists, and keeps their spelling', () => {
  const before = '{"id":18446744073709551615,"n":[{"h":"a","w":1.50,"e":{}}],"s":1}';
  const after = '{"s":1,"n":[{"e":{},"w":2.50,"h":"a"}],"id":18446744073709551615}';
  expect(diffOf(before, after)).toEqual({
    changed: ['-"w": 1.50,', '+"w": 2.50,'],
    isAligned: true,
  });
});

it('has no changed lines if only the order of members differs', () => {
  expect(diffOf('{"a":1,"b":2}', '{"b":2,"a":1}')).toEqual({ changed: [], isAligned: true });
});

it.each([
  ['a changed value', '{"a":1,"b":2}', '{"a":1,"b":3}'],
  [
    'a changed value beside items in different orders',
    '[{"a":1,"b":2},{"b":2,"a":1},5]',
    '[{"a":1,"b":2},{"b":2,"a":1},6]',
  ],
  ['reordered items', '[1,2,3]', '[3,2,1]'],
  ['repeated names', '{"a":1,"a":2}', '{"a":2,"a":1}'],
  ['other text', 'a: 1\nb: 2', 'b: 2\na: 1'],
])('shows %s as stored', (_, before, after) => {
  const { changed, isAligned } = diffOf(before, after);
  expect([changed.length > 0, isAligned]).toEqual([true, false]);
});
