import { expect, it } from 'vitest';
import { edited, numbers } from '#lib/testing/edits.ts';
import { splitAdjacentEdits } from './adjacent-edits.ts';
import { MergeModel } from './merge.svelte.ts';
import { merge3 } from './merge3.ts';

// Each letter is a line.
it.each([
  ['changes of neighbouring lines', 'aBcd', 'abCd', 'aBCd'],
  ['a change between two others', 'AbCd', 'aBcd', 'ABCd'],
  ['an insertion after a changed line', 'aBcd', 'abxcd', 'aBxcd'],
  ['a deletion before a changed line', 'abCd', 'acd', 'aCd'],
  ['a change that one side has in addition', 'aBCd', 'abCd', 'aBCd'],
  ['their insertion before a changed line', 'axbcd', 'aBcd', 'axBcd'],
  ['different changes of one line', 'aBCd', 'abXd', null],
  ['a change of a deleted line', 'aBcd', 'acd', null],
  ['insertions at one position', 'abxcd', 'abycd', null],
  ['an insertion at the end of a deleted block', 'ad', 'abcxd', null],
  ['an insertion into a rewritten block', 'aXYd', 'abxcd', null],
  ['an insertion that the other side has made beside a change', 'aBxcd', 'abxcd', null],
])('merges %s', (_, theirs, mine, expected) => {
  const lines = (text: string) => [...text].join('\n');
  const model = new MergeModel(lines('abcd'), lines(theirs), lines(mine));
  expect(model.conflicts === 0 ? model.text : null).toBe(expected && lines(expected));
});

it('loses no line of any side', () => {
  const next = numbers(5);
  for (let round = 0; round < 600; round++) {
    const base = Array.from({ length: next(9) }, () => 'abcde'[next(5)] ?? '');
    const sides = { base, theirs: edited(base, next), mine: edited(base, next) };
    const chunks = merge3(base, sides.theirs, sides.mine).flatMap((chunk) =>
      splitAdjacentEdits(chunk, round % 2 === 0),
    );
    for (const side of ['base', 'theirs', 'mine'] as const) {
      expect(chunks.flatMap((chunk) => chunk[side])).toEqual(sides[side]);
    }
  }
});
