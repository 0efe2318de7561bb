import { isUtf8 } from 'node:buffer';
import { expect, it } from 'vitest';
import { textBound } from './bounds.ts';

const KEYS = ['a', 'a\x01', 'a b', 'a\x7f', 'a\x80', 'aÿ', 'a中', 'a\ud7ff', 'a\ue000', 'a😀', 'b'];
const BYTES = [0, 1, 0x7f, 0x80, 0xbf, 0xc0, 0xc2, 0xc3, 0xe4, 0xed, 0xa0, 0xf0, 0xf4, 0xff];

it('textBound rounds a bound to valid UTF-8 that splits text keys at the same place', () => {
  for (const bound of BYTES.flatMap((x) => BYTES.map((y) => Buffer.from([0x61, x, y])))) {
    const rounded = textBound(bound);
    const below = (end: Buffer) => KEYS.filter((key) => Buffer.from(key).compare(end) < 0);
    expect(isUtf8(rounded) && !rounded.includes(0)).toBe(true);
    expect(below(rounded), bound.toString('hex')).toEqual(below(bound));
  }
});
