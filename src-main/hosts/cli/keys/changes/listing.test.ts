import { expect, it } from 'vitest';
import { describeOmissions, mayLackChanges, type Omissions } from './listing.ts';

it.each<[Omissions, string, boolean]>([
  [{ netUpTo: 7 }, 'add --replay', true],
  [{ unsearched: 2 }, '2 revisions were not searched', true],
  [{ isUnconfirmed: true }, 'instead of a proxy', true],
  [{ isRestricted: true }, 'may not read', false],
])('explains %j with "%s", and counts it as incomplete: %s', (omissions, text, isIncomplete) => {
  expect(describeOmissions(omissions)).toContain(text);
  expect(mayLackChanges(omissions)).toBe(isIncomplete);
});
