import { expect, test } from 'vitest';
import { parseInteger } from './whole-number.ts';

test('parseInteger accepts thousands separators, but no decimals, signs or exponents', () => {
  const read = [' 60 ', '8412906', '8,412,906', '8 412 906', '10_000'].map(parseInteger);
  expect(read).toEqual([60, 8_412_906, 8_412_906, 8_412_906, 10_000]);
  for (const text of ['', '1,5', '1.5', '12,34', '1,0000', '-1', '1e3', ',500']) {
    expect(parseInteger(text)).toBeNaN();
  }
});
