import { expect, it } from 'vitest';
import { plainFilter } from './plain-filter.ts';

const mayBeIn = (
  text: string,
  bytes: string,
  foldCase = true,
  mode: 'contains' | 'regex' = 'contains',
) => plainFilter({ mode, text, foldCase })?.(Buffer.from(bytes)) ?? null;

it('plainFilter detects whether a response contains a literal text', () => {
  expect(mayBeIn('a.b/[c]', '\x0a\x91/A.B/[C]\x12')).toBe(true);
  expect(mayBeIn('a.b', 'axb')).toBe(false);
  expect(mayBeIn('Users', 'the users', false)).toBe(false);
  expect(mayBeIn('订单', 'x/订单/1')).toBe(true);
  expect(mayBeIn('订单', 'x/商品/1')).toBe(false);
});

it('plainFilter allows for non-ASCII letters that case-fold to ASCII', () => {
  for (const [text, odd] of [
    ['sum', '\u017fum'],
    ['kelvin', '\u212aelvin'],
  ] as const) {
    expect(new RegExp(text, 'iu').test(odd)).toBe(true);
    expect(mayBeIn(text, odd)).toBe(true);
    expect(mayBeIn(text, odd, false)).toBe(false);
  }
});

it('plainFilter finds a text at any offset of a long response', () => {
  for (const before of [0, 65_530, 65_531, 65_535, 65_536, 131_070, 200_000]) {
    const bytes = `${'x'.repeat(before)}Needle${'x'.repeat(10)}`;
    expect([before, mayBeIn('needle', bytes)]).toEqual([before, true]);
    expect([before, mayBeIn('needles', bytes)]).toEqual([before, false]);
  }
});

it('plainFilter returns no filter for a query that it cannot decide on raw bytes', () => {
  expect(mayBeIn('a+', 'aa', true, 'regex')).toBeNull();
  expect(mayBeIn('École', 'école')).toBeNull();
  expect(mayBeIn('\ufffd', 'x')).toBeNull();
  // A long pattern would take seconds on text where nearly everything matches.
  expect(mayBeIn('0'.repeat(2_000), '0')).toBeNull();
});
