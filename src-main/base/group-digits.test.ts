import { expect, test } from 'vitest';
import { groupDigits } from './group-digits.ts';

test.each([0, 999, 1_000, -100, -1_535, 123_456, Number.MAX_SAFE_INTEGER])(
  'formats %i as Intl does',
  (integer) => {
    expect(groupDigits(integer)).toBe(integer.toLocaleString('en'));
  },
);
