import { describe, expect, it } from 'vitest';
import { homeSlot, IdTable } from './id-table.ts';
import { seededRandom } from './prng.ts';

describe('IdTable', () => {
  it.each([1, 2 ** 31 - 500, 2 ** 40])('leaves gaps between consecutive IDs from %i', (first) => {
    const slots = 2048;
    const taken = new Array(slots).fill(' ');
    for (let id = first; id < first + slots / 2; id++) taken[homeSlot(id, slots)] = 'x';
    expect(taken).toHaveLength(slots);
    expect(taken.filter((slot) => slot === 'x').length).toBeGreaterThan(0.45 * slots);
    expect(taken.join('')).not.toContain('x'.repeat(8));
  });

  it.each([1, 2, 3, 4])('behaves like a Map under random operations, seed %i', (seed) => {
    const random = seededRandom(seed);
    const table = new IdTable<{ of: number }>();
    const model = new Map<number, { of: number }>();
    /** Collects mismatches, because an assertion per step would dominate the run time. */
    const wrong: string[] = [];
    const same = (found: unknown, expected: unknown, what: string) => {
      if (found !== expected) wrong.push(`${what}: ${found}, not ${expected}`);
    };
    // Mixes a few recurring IDs with many sequential IDs, some of them reused.
    for (let i = 0; i < 20_000; i++) {
      const id =
        random.below(4) === 0 ? random.below(64) * 16 : Math.floor(i / 2) + random.below(99);
      if (random.below(9) < 5) {
        const value = { of: i };
        table.set(id, value);
        model.set(id, value);
      } else same(table.delete(id), model.delete(id), `step ${i}, delete ${id}`);
      const other = random.below(2) === 0 ? id : random.below(10_000);
      same(table.get(other), model.get(other), `step ${i}, get ${other}`);
      same(table.size, model.size, `step ${i}, size`);
    }
    expect(wrong).toEqual([]);
    expect(table.values()).toEqual([...model].sort(([a], [b]) => a - b).map(([, value]) => value));
    expect([...model].filter(([id, value]) => table.get(id) !== value)).toEqual([]);
    table.clear();
    expect(table.values()).toEqual([]);
    expect([...model.keys()].some((id) => table.get(id) !== undefined)).toBe(false);
  });
});
