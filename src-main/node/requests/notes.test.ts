import { expect, it } from 'vitest';
import { endedWatchNotes } from './notes.ts';

it('names the first 32 watches of a closed stream, and counts all of them', () => {
  const watches = Array.from({ length: 40 }, (_, i) => ({
    spec: { key: Buffer.from(`/${i}`), end: undefined },
  }));
  const { effects, effectCount } = endedWatchNotes(watches);
  expect([effects.length, effectCount]).toEqual([32, 40]);
  expect(effects.at(-1)).toMatchObject({ type: 'unwatch', key: Buffer.from('/31') });
});
