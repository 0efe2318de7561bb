import { expect, test } from 'vitest';
import { typedBytes, utf8Decode } from '#lib/bytes.ts';
import { isEveryKey, isOneKey, listedText, oneKey, parseListed, sameListed } from './listed.ts';

test('typed text is parsed as a prefix, or as a range if it has a separate .. or …', () => {
  const describeText = (text: string) => {
    const { prefix, rangeEnd } = parseListed(text);
    return [utf8Decode(prefix), rangeEnd && utf8Decode(rangeEnd)];
  };
  expect(describeText('')).toEqual(['', undefined]);
  expect(describeText('/a..b/')).toEqual(['/a..b/', undefined]);
  expect(describeText('/a .. /m')).toEqual(['/a', '/m']);
  expect(describeText('/a … /m')).toEqual(['/a', '/m']);
  expect(describeText('/a ..')).toEqual(['/a', '\0']);
  expect(describeText(' .. b')).toEqual(['', 'b']);
});

test('a range is formatted as it is typed, and compared by both ends', () => {
  for (const text of ['/a', '/a .. /m', '/a ..']) expect(listedText(parseListed(text))).toBe(text);
  expect(sameListed(parseListed('/a .. /m'), parseListed('/a … /m'))).toBe(true);
  expect(listedText(oneKey(typedBytes('/a')))).toBe('/a');
  expect(['/a', '/a .. /b'].some((text) => isOneKey(parseListed(text)))).toBe(false);
  expect(sameListed(parseListed('/a .. /m'), parseListed('/a'))).toBe(false);
  expect(sameListed(parseListed('/a .. /m'), parseListed('/a .. /n'))).toBe(false);
  expect([
    isEveryKey(parseListed('')),
    isEveryKey(parseListed(' ..')),
    isEveryKey(parseListed('a')),
  ]).toEqual([true, true, false]);
});
