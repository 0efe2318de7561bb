// @module-tag integration
import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { collidingKeys } from '../testing/colliding-keys.ts';
import { type Version, VersionRing } from './version-ring.ts';

const BYTES = 4_096;
const text = (version: Version | undefined) => (version === null ? null : version?.toString());

test.each([1, 2, 3])(
  'returns the latest version of a key or a miss, never a stale one (seed %i)',
  (seed) => {
    const random = seededRandom(seed);
    const ring = new VersionRing(BYTES);
    const model = new Map<string, string | null>();
    const someName = () => 'k'.repeat(1 + random.below(3)) + random.below(30);
    let hits = 0;
    for (let step = 0; step < 10_000; step++) {
      const name = someName();
      const dice = random.below(1_000);
      if (dice === 0) {
        ring.clear();
        model.clear();
      } else if (dice < 50) {
        ring.delete(Buffer.from(name));
        model.delete(name);
      } else {
        const value = dice < 150 ? null : String(step).padEnd([5, 5, 40, 700][dice % 4] ?? 0, '.');
        ring.set(Buffer.from(name), value === null ? null : Buffer.from(value));
        model.set(name, value);
        if (text(ring.get(Buffer.from(name))) !== value) expect.fail(`step ${step} is not kept`);
      }
      const asked = someName();
      const found = text(ring.get(Buffer.from(asked)));
      if (found === undefined) continue;
      hits++;
      if (found !== model.get(asked)) expect.fail(`step ${step}: ${asked} is ${found}`);
    }
    expect(hits).toBeGreaterThan(1_000);
  },
);

test('evicts the oldest entries first, and overwrites a version of equal length in place', () => {
  const ring = new VersionRing(BYTES);
  const set = (name: string) => ring.set(Buffer.from(name), Buffer.alloc(1_000, name));
  const kept = () => [...'abcde'].filter((name) => ring.has(Buffer.from(name))).join('');
  [...'abcddddd'].forEach(set);
  expect([kept(), ring.isFull]).toEqual(['abcd', false]);
  set('e');
  expect([kept(), ring.isFull]).toEqual(['bcde', true]);
  ring.clear();
  expect([kept(), ring.isFull, ring.isEmpty]).toEqual(['', false, true]);
});

test('distinguishes keys with the same hash', () => {
  const [one, other] = collidingKeys();
  const ring = new VersionRing(BYTES);
  ring.set(one, Buffer.from('one'));
  expect(ring.get(other)).toBeUndefined();
  ring.set(other, Buffer.from('two'));
  expect([text(ring.get(one)), text(ring.get(other))]).toEqual(['one', 'two']);
});

test('still works after more than 4 GiB have been written to it', () => {
  const ring = new VersionRing(2 ** 20);
  const key = Buffer.from('key');
  // Two versions do not fit, so each write wraps around the ring.
  const versions = [Buffer.alloc(2 ** 19, 'a'), Buffer.alloc(2 ** 19 + 1, 'b')];
  for (let i = 0; i < 4_200; i++) ring.set(key, versions[i % 2] as Buffer);
  expect(ring.get(key)?.equals(versions[1] as Buffer)).toBe(true);
});
