/** Converts the bounds of a key range to ones that kine's database compares correctly. */
import { isUtf8 } from 'node:buffer';

/** To kine, a range end of one zero byte is an ordinary bound, so "no end" becomes a bound above every key. */
const AFTER_ALL_KEYS: Buffer = Buffer.alloc(256, 0xff);
const NO_END: Buffer = Buffer.from([0]);
const MAX_CODE_POINT = 0x10ffff;
const MAX_CHARACTER_BYTES = 4;

export function boundedEnd(rangeEnd: Buffer): Buffer {
  return rangeEnd.equals(NO_END) ? AFTER_ALL_KEYS : rangeEnd;
}

/**
 * Rounds a bound up to UTF-8 without zero bytes, which is all that PostgreSQL accepts. Its keys are such text too, so
 * the bound still divides them at the same place.
 */
export function textBound(bound: Buffer): Buffer {
  let length = bound.includes(0) ? bound.indexOf(0) : bound.length;
  while (!isUtf8(bound.subarray(0, length))) length -= 1;
  if (length === bound.length) return bound;
  const rest = bound.subarray(length, length + MAX_CHARACTER_BYTES);
  let [low, high] = [1, MAX_CODE_POINT];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (encoded(middle).compare(rest) >= 0) high = middle;
    else low = middle + 1;
  }
  // The last code point is a noncharacter, so no key continues with it.
  return Buffer.concat([bound.subarray(0, length), encoded(low)]);
}

/** A surrogate has no encoding, and counts as the first character after the surrogates. */
function encoded(codePoint: number): Buffer {
  const isSurrogate = codePoint >= 0xd800 && codePoint < 0xe000;
  return Buffer.from(String.fromCodePoint(isSurrogate ? 0xe000 : codePoint));
}
