import { hashOf } from '../read/version-ring.ts';

/** Returns two keys with the same length and hash. */
export function collidingKeys(): [Buffer, Buffer] {
  const seen = new Map<number, Buffer>();
  for (let i = 0; ; i++) {
    const key = Buffer.from((Math.imul(i, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0'));
    const other = seen.get(hashOf(key));
    if (other !== undefined) return [other, key];
    seen.set(hashOf(key), key);
  }
}
