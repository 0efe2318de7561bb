// @module-tag integration
import { expect, it } from 'vitest';
import { MAX_ENTRY_CHANGES } from '#contract/history/history.ts';
import { AllChanges, MAX_NAMED_BYTES } from './all-changes.ts';
import { addChange, emptyEntry } from './entry.ts';

const KEY_BYTES = 1_024;

/** Adds revisions from 2 on with these shares of the limit, and returns how many keys their entries name then. */
function complete(...shares: number[]) {
  const all = new AllChanges();
  const entries = shares.map((share, i) => {
    const entry = emptyEntry();
    for (let n = 0; n < (share * MAX_NAMED_BYTES) / KEY_BYTES; n++) {
      const key = Buffer.from(String(n).padEnd(KEY_BYTES));
      const change = { key, kind: 'deleted', revision: i + 2 } as const;
      addChange(entry, change);
      all.add(change);
    }
    return entry;
  });
  const endsAt = all.complete(entries.toReversed());
  return { endsAt, areComplete: entries.map((one) => one.changes.length === one.counts.deleted) };
}

it('names all keys of the revisions that fit', () => {
  expect(complete(0.3, 0.3)).toEqual({ endsAt: undefined, areComplete: [true, true] });
});

it('ends the page at the newest revision that does not fit', () => {
  expect(complete(0.4, 0.4, 0.4)).toEqual({ endsAt: 3, areComplete: [false, false, true] });
});

it('keeps an oversized first entry, so that paging advances', () => {
  expect(complete(1.1)).toEqual({ endsAt: undefined, areComplete: [false] });
});

it.each([
  [MAX_ENTRY_CHANGES, true],
  [MAX_ENTRY_CHANGES + 1, false],
])('names short keys only if a revert can choose among them: %i', (count, isComplete) => {
  const [all, entry] = [new AllChanges(), emptyEntry()];
  for (let n = 0; n < count; n++) {
    const change = { key: Buffer.from(String(n)), kind: 'deleted', revision: 2 } as const;
    addChange(entry, change);
    all.add(change);
  }
  expect(all.complete([entry])).toBeUndefined();
  expect(entry.changes.length === count).toBe(isComplete);
});
