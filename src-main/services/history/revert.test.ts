// @module-tag integration
/** Compares the revert of random selections with a model that reverts one change after the other. */

import { describe, expect, it } from 'vitest';
import { expectToCross } from '#base/testing/thresholds.ts';
import type { RevertCheck, SelectedRevision } from '#contract/history/history.ts';
import { bytes, deleteOp, putOp, text, txnRequest } from '#node/apply/testing/machine.ts';
import { FastRandom } from '#test/bench/measure/random.ts';
import { inFull } from '#test/support/full.ts';
import { trials } from '#test/support/trials.ts';
import { CHEAP_REVISIONS } from '../keys/revisions/replay-cost.ts';
import { MAX_GROUP_GAP } from './changed-keys.ts';
import { countOtherKeys } from './other-keys.ts';
import { PreviewedKeys } from './previewed-keys.ts';
import { checkRevert, revertChanges } from './revert.ts';
import { MemoryHistory } from './testing/memory-history.ts';

const { signal } = new AbortController();
const ALL = { prefix: Buffer.alloc(0), isKey: false, onlyDeletions: false };

/** `life` distinguishes a key from an earlier one with its name. */
type Row = { value: string; life: number; revision?: number } | undefined;

class Store extends MemoryHistory {
  rows = new Map<string, Row>();
  log = new Map<number, { key: string; before: Row; after: Row }[]>();

  /** Writes one revision, in which null deletes a key. */
  write(writes: Record<string, string | null>) {
    const changes = Object.entries(writes).map(([key, value]) => {
      const before = this.rows.get(key);
      const revision = this.revision + 1;
      const after =
        value === null ? undefined : { value, life: before?.life ?? revision, revision };
      this.rows.set(key, after);
      return { key, before, after };
    });
    const success = changes.map(({ key, after }) =>
      after ? putOp({ key, value: after.value }) : deleteOp({ key }),
    );
    this.machine.apply({ $case: 'txn', value: txnRequest({ success }) });
    this.log.set(this.revision, changes);
    return this.revision;
  }

  /** Returns what the list would name for each revision: only its first key, unless the entry is exact. */
  select(revisions: readonly number[], isExact = (_: number) => false): SelectedRevision[] {
    return revisions.map((revision) => {
      const keys = (this.log.get(revision) ?? []).map(({ key }) => bytes(key));
      const hasAllKeys = isExact(revision);
      return { revision, keys: hasAllKeys ? keys : keys.slice(0, 1), hasAllKeys };
    });
  }

  /** Returns the preview, and the keys as they would be after its writes. */
  async revert(selection: SelectedRevision[], filter = ALL) {
    // Older revisions of a large database are read from lists of keys.
    this.beat(2 * CHEAP_REVISIONS);
    const revision = Math.max(...selection.map((one) => one.revision));
    const input = { clusterId: '', filter, revision, selection };
    const previewed = new PreviewedKeys();
    let check = {} as RevertCheck;
    for await (check of checkRevert(this.source, input, previewed, signal));
    const rows = new Map(this.rows);
    for await (const { key, put } of revertChanges(
      this.source,
      { ...input, checkedAt: check.revision, digest: check.digest, stays: false },
      previewed,
    )) {
      rows.set(text(key), put && put !== 'stays' ? { value: `${put.value}`, life: 0 } : undefined);
    }
    return { check, values: valuesOf(rows) };
  }

  revertOneByOne(revisions: readonly number[]) {
    const rows = new Map(this.rows);
    const deletedLater = new Set<string>();
    for (const revision of revisions.toSorted((a, b) => b - a)) {
      for (const { key, before, after } of this.log.get(revision) ?? []) {
        const present = rows.get(key);
        if (after && !present) deletedLater.add(key);
        if (present?.value !== after?.value || deletedLater.has(key)) continue;
        if (!before && present?.life !== after?.life) {
          // The value of a selected change is never written.
          if (present?.revision === revision) rows.set(key, this.rows.get(key));
        } else rows.set(key, before && { ...before, life: (present ?? before).life });
      }
    }
    return valuesOf(rows);
  }
}

function valuesOf(rows: ReadonlyMap<string, Row>) {
  return Object.fromEntries([...rows].flatMap(([key, row]) => (row ? [[key, row.value]] : [])));
}

describe('the revert of a selection', () => {
  it('equals the reverts of its revisions, newest first', inFull, async () => {
    expectToCross('history: distant revisions');
    for (let seed = 1; seed <= trials(40); seed++) {
      const random = new FastRandom(seed);
      const store = new Store();
      for (let i = 0; i < 30; i++) {
        const keys = Array.from({ length: 1 + random.below(3) }, () => `/app/${random.below(9)}`);
        const deletes = (key: string) => store.rows.get(key) && random.below(3) === 0;
        // Values repeat for odd seeds.
        const value = `v${seed % 2 ? random.below(3) : i}`;
        store.write(Object.fromEntries(keys.map((key) => [key, deletes(key) ? null : value])));
        store.beat(seed % 15 === 0 && i === 15 ? MAX_GROUP_GAP : random.below(2));
      }
      const share = 1 + random.below(4);
      const revisions = [...store.log.keys()].filter((_, i) => i === 20 || random.below(4) < share);
      // A repeated value lets one change stand in for another, which only exact entries show in full.
      const selection = store.select(revisions, () => seed % 2 === 1);
      const { values } = await store.revert(selection);
      expect(values, `seed ${seed}`).toEqual(store.revertOneByOne(revisions));
    }
  });

  it('restores what a script deleted, and keeps the routine changes before and after it', async () => {
    const store = new Store();
    const routes = Array.from({ length: 50 }, (_, i) => `/routes/${i}`);
    for (const key of routes) store.write({ [key]: 'first' });
    store.write({ '/routes/0': null });
    for (const key of routes.slice(15, 25)) store.write({ [key]: 'edited' });
    for (let i = 50; i < 55; i++) store.write({ [`/routes/${i}`]: 'added' });
    const expected = valuesOf(store.rows);
    const deleted = Object.keys(expected).slice(-30);
    const revisions = deleted.map((key) => store.write({ [key]: null }));
    store.write({ '/routes/1': 'later', '/routes/54': 'by hand' });
    const { check, values } = await store.revert(store.select(revisions));
    expect(values).toEqual({ ...expected, '/routes/1': 'later', '/routes/54': 'by hand' });
    expect(check).toMatchObject({ total: 30, writes: 29, skipped: 1, deletes: 0 });
  });

  it('reads the keys of a script that overwrote each of them together, also beside other writes', async () => {
    expectToCross('history: changes in many revisions');
    const store = new Store();
    const keys = Array.from({ length: 500 }, (_, i) => `/items/${i}`);
    for (const key of keys) store.write({ [key]: 'good' });
    const revisions = keys.map((key, i) => {
      if (i === 70) store.write({ [key]: 'edited' });
      if (i === 80) for (const value of [null, 'created again']) store.write({ [key]: value });
      return store.write({ [key]: 'bad' });
    });
    store.write({ '/items/90': 'later' });
    const { values } = await store.revert(store.select(revisions, () => true));
    expect(values).toEqual(store.revertOneByOne(revisions));
    expect(values).toMatchObject({ '/items/70': 'edited', '/items/80': 'created again' });
    expect(store.requests.length).toBeLessThan(keys.length / 5);
  });

  it('counts a key whose older change stays below an unselected one', async () => {
    const store = new Store();
    const revisions = ['a', 'b', 'theirs', 'c'].map((value) => store.write({ '/k': value }));
    const { check, values } = await store.revert(store.select(revisions.filter((_, i) => i % 2)));
    expect(values).toEqual({ '/k': 'theirs' });
    expect(check).toMatchObject({ writes: 1, partial: 1, skipped: 0 });
  });

  it('refuses if one of its revisions has been compacted', async () => {
    const store = new Store();
    store.write({ '/a': 'v', '/b': 'v' });
    const revisions = [store.write({ '/a': null }), store.write({ '/b': null })];
    store.compact(revisions[0]);
    await expect(store.revert(store.select(revisions))).rejects.toMatchObject({
      code: 'Compacted',
    });
  });

  it.each(['between', 'before'])(
    'reports the copies that a move made %s its deletions',
    async (when) => {
      const store = new Store();
      const names = ['a', 'b/c', 'd'];
      for (const name of names) store.write({ [`/old/${name}`]: 'v' });
      store.beat(20);
      const copy = (name: string) => store.write({ [`/wrong/place/${name}`]: 'v' });
      if (when === 'before') names.forEach(copy);
      const revisions = names.map((name) => {
        if (when === 'between') copy(name);
        return store.write({ [`/old/${name}`]: null });
      });
      store.write({ '/jobs/unrelated': 'v' });
      store.beat(2 * CHEAP_REVISIONS);
      const filter = { ...ALL, onlyDeletions: true };
      const input = { clusterId: '', filter, revision: 2, selection: store.select(revisions) };
      expect(await countOtherKeys(store.source, input, signal)).toEqual({
        count: 0,
        isComplete: true,
        copies: { folder: bytes('/wrong/place/'), count: 3 },
      });
    },
  );
});
