/*
 * Splits long lists of keys by shard. Citus sends the complete list of `key = ANY(…)` to every shard that has one of the keys,
 * and assigns shards by ranges of PostgreSQL's hash. Only speed depends on this: any split gives the same results.
 */

/** A further statement costs about as much as this many keys on every shard. */
const GROUP_KEYS = 128;
/** The default of `citus.shard_count`. */
const MAX_GROUPS = 32;

/** Returns no empty group. */
export function keyGroups<T>(items: readonly T[], keyOf: (item: T) => Uint8Array): T[][] {
  let count = 1;
  while (count < MAX_GROUPS && items.length > count * GROUP_KEYS) count *= 2;
  const groups = Array.from({ length: count }, (): T[] => []);
  for (const item of items) {
    const share = count === 1 ? 0 : postgresHash(keyOf(item)) / 2 ** 32 + 0.5;
    groups[Math.floor(share * count)]?.push(item);
  }
  return groups.filter((group) => group.length > 0);
}

const BLOCK_BYTES = 12;
const MIX_SHIFTS = [4, 6, 8, 16, 19, 4];
const FINAL_SHIFTS = [14, 11, 25, 16, 4, 14, 24];

const rotate = (word: number, bits: number) => (word << bits) | (word >>> (32 - bits));

/** PostgreSQL's `hashvarlena` on a little-endian machine, which is a variant of Bob Jenkins' lookup3. */
export function postgresHash(key: Uint8Array): number {
  const word = (at: number) =>
    (key[at] ?? 0) |
    ((key[at + 1] ?? 0) << 8) |
    ((key[at + 2] ?? 0) << 16) |
    ((key[at + 3] ?? 0) << 24);
  const seed = (0x9e3779b9 + key.length + 3_923_095) | 0;
  let [a, b, c] = [seed, seed, seed];
  let at = 0;
  for (; key.length - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
    a = (a + word(at)) | 0;
    b = (b + word(at + 4)) | 0;
    c = (c + word(at + 8)) | 0;
    for (const bits of MIX_SHIFTS) {
      const mixed = (a - c) ^ rotate(c, bits);
      a = b;
      b = (c + b) | 0;
      c = mixed;
    }
  }
  a = (a + word(at)) | 0;
  b = (b + word(at + 4)) | 0;
  c = (c + (word(at + 8) << 8)) | 0;
  for (const bits of FINAL_SHIFTS) {
    const mixed = ((c ^ b) - rotate(b, bits)) | 0;
    c = a;
    a = b;
    b = mixed;
  }
  return b;
}
