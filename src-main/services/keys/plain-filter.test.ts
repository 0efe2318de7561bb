import { expect, it } from 'vitest';
import { plainFilter } from './plain-filter.ts';

const mayBeIn = (
  text: string,
  bytes: string,
  foldCase = true,
  mode: 'contains' | 'regex' = 'contains',
) => plainFilter({ mode, text, foldCase })?.(Buffer.from(bytes)) ?? null;

it('finds a plain text wherever a look at each key would find it', () => {
  expect(mayBeIn('a.b/[c]', '\x0a\x91/A.B/[C]\x12')).toBe(true);
  expect(mayBeIn('a.b', 'axb')).toBe(false);
  expect(mayBeIn('Users', 'the users', false)).toBe(false);
  expect(mayBeIn('订单', 'x/订单/1')).toBe(true);
  expect(mayBeIn('订单', 'x/商品/1')).toBe(false);
});

it('knows the letters outside of ASCII that a search without case takes for ASCII', () => {
  for (const [text, odd] of [
    ['sum', '\u017fum'],
    ['kelvin', '\u212aelvin'],
  ] as const) {
    expect(new RegExp(text, 'iu').test(odd)).toBe(true);
    expect(mayBeIn(text, odd)).toBe(true);
    expect(mayBeIn(text, odd, false)).toBe(false);
  }
});

it('finds a text in a long answer wherever it begins', () => {
  for (const before of [0, 65_530, 65_531, 65_535, 65_536, 131_070, 200_000]) {
    const bytes = `${'x'.repeat(before)}Needle${'x'.repeat(10)}`;
    expect([before, mayBeIn('needle', bytes)]).toEqual([before, true]);
    expect([before, mayBeIn('needles', bytes)]).toEqual([before, false]);
  }
});

it('leaves to a look at each key what it cannot tell', () => {
  expect(mayBeIn('a+', 'aa', true, 'regex')).toBeNull();
  expect(mayBeIn('École', 'école')).toBeNull();
  expect(mayBeIn('\ufffd', 'x')).toBeNull();
  // A long pattern would take seconds on text where nearly everything matches.
  expect(mayBeIn('0'.repeat(2_000), '0')).toBeNull();
});
