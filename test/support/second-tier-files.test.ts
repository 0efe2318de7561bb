import { expect, test } from 'vitest';
import { isSecondTierOnly } from './second-tier-files.mjs';

test.each([
  "beforeAll(start); describe.skipIf(a).each(b)('a', inFull, define);",
  "describe('a', () => { for (const b of c) it(b, { ...inFull, timeout: 1 }, run); });",
  "compatSuite('a', [], define, { options: inFull });",
])('the gate does not load %s', (source) => {
  expect(isSecondTierOnly(source)).toBe(true);
});

test.each([
  "it('b', run);",
  "it('b', isSlow ? inFull : {}, run);",
  "describe('b', define);",
  "describe('b', () => define());",
  "if (b) it('b', run);",
  "compatSuite('b', [], define, { onDatabase: true });",
  "matrixOf('b', ['direct']);",
  'defineMore();',
  'it(',
])('the gate loads a file that also has %s', (source) => {
  expect(isSecondTierOnly(`it('a', inFull, run); ${source}`)).toBe(false);
});
