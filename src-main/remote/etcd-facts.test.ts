import { expect, it } from 'vitest';
import { holdsFor } from './etcd-facts.ts';

it('holdsFor matches the version ranges of a fact, including their bounds', () => {
  const holds = (version: string) => holdsFor('statusForRootOnly', [[version, version]]);
  expect(['3.4.41', '3.4.42', '3.4.45', '3.4.46'].map(holds)).toEqual([false, true, true, false]);
  expect(['3.5.27', '3.5.31', '3.6.0-rc.2', '3.6.12'].map(holds)).toEqual([
    ...[false, true, true, false],
  ]);
  expect(holdsFor('keysOnlyWithoutLease', [['3.12.0', '3.12.0']])).toBe(true);
});

it("holdsFor matches a range of possible versions only if it overlaps the fact's versions", () => {
  expect(holdsFor('keysOnlyWithoutLease', [['0.0.0', null]])).toBe(true);
  expect(holdsFor('keysOnlyWithoutLease', [['3.5.28', '3.6.11']])).toBe(false);
  expect(holdsFor('keysOnlyWithoutLease', [])).toBe(false);
});
