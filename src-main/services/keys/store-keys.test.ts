import { expect, it } from 'vitest';
import { prefixEnd } from '#base/bytes.ts';
import { coveringPrefix } from './store-keys.ts';

it.each([
  ['/app/', prefixEnd(Buffer.from('/app/')), '/app/'],
  ['/app/b\0', prefixEnd(Buffer.from('/app/')), '/app/'],
  ['/app/a', Buffer.from('/app/c'), '/app/'],
  ['/app/', Buffer.from('/b'), '/a'],
  ['/app/', Buffer.of(0), ''],
  // The two characters share their first byte.
  ['/é', Buffer.from('/ü'), '/'],
])('finds the prefix that covers a range from %j', (key, end, prefix) => {
  expect(coveringPrefix(Buffer.from(key), end)).toBe(prefix);
});
