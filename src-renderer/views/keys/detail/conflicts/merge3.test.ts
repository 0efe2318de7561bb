// @module-tag integration
import { describe, expect, it } from 'vitest';
import { edited, numbers } from '#lib/testing/edits.ts';
import { splitLines } from '#lib/text/line-diff.ts';
import { type Chunk, merge3 } from './merge3.ts';

describe('merge3', () => {
  const side = (chunks: readonly Chunk[], name: 'base' | 'theirs' | 'mine') =>
    chunks.flatMap((chunk) => chunk[name]);

  it('separates one-sided changes from conflicts', () => {
    const base = splitLines('a\nb\nc\nd\ne\nf\ng');
    const theirs = splitLines('a\nB\nc\nd\nE1\nf\ng');
    const mine = splitLines('a\nb\nc\nd\nE2\nf\ng\nh');
    expect(merge3(base, theirs, mine).map((chunk) => chunk.kind)).toEqual([
      'equal',
      'theirs',
      'equal',
      'conflict',
      'equal',
      'mine',
    ]);
  });

  it('recognises identical changes, and conflicting insertions at one position', () => {
    const base = ['a', 'b'];
    expect(merge3(base, ['a', 'X', 'b'], ['a', 'X', 'b']).map((c) => c.kind)).toEqual([
      'equal',
      'both',
      'equal',
    ]);
    const clash = merge3(base, ['a', 'X', 'b'], ['a', 'Y', 'b']);
    expect(clash[1]).toMatchObject({ kind: 'conflict', base: [], theirs: ['X'], mine: ['Y'] });
  });

  it('reports a deletion by one side as a change of that side', () => {
    expect(merge3(['a', 'b', 'c'], ['a', 'c'], ['a', 'b', 'c'])[1]).toEqual({
      kind: 'theirs',
      base: ['b'],
      theirs: [],
      mine: ['b'],
      mineFrom: 1,
    });
  });

  // Given these lines directly, node-diff3 would run far beyond the test timeout.
  it('merges large values with repeated lines without quadratic work', () => {
    const next = numbers(7);
    const random = () => Array.from({ length: 50_000 }, () => 'ab'[next(1_001) % 2] ?? '');
    const base = random();
    const kinds = (theirs: string[], mine: string[]) =>
      merge3(base, theirs, mine).flatMap(({ kind }) => (kind === 'equal' ? [] : [kind]));
    expect(kinds(['x', ...base, 'x'], base.with(25_000, 'y'))).toEqual([
      'theirs',
      'mine',
      'theirs',
    ]);
    expect(kinds(random(), random())).toEqual(['conflict']);
  });

  it('loses no line of any side', () => {
    const next = numbers(3);
    for (let round = 0; round < 600; round++) {
      const base = Array.from({ length: next(9) }, () => 'abc'[next(3)] ?? '');
      const theirs = edited(base, next);
      const mine = edited(base, next);
      const chunks = merge3(base, theirs, mine);
      expect(side(chunks, 'base')).toEqual(base);
      expect(side(chunks, 'theirs')).toEqual(theirs);
      expect(side(chunks, 'mine')).toEqual(mine);
      for (const chunk of chunks) {
        if (chunk.kind === 'equal') expect(chunk.theirs).toEqual(chunk.mine);
        if (chunk.kind === 'theirs') expect(chunk.mine).toEqual(chunk.base);
        if (chunk.kind === 'mine') expect(chunk.theirs).toEqual(chunk.base);
      }
    }
  });
});
