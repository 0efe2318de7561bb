// @module-tag integration
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { LmdbStateStore } from './lmdb-store.ts';
import { Overlay } from './overlay.ts';
import { TOMBSTONE } from './row-memory.ts';

const WRITES = 6_000;
const KEYS = 1_500;

/** Writes each key several times in random order. A quarter of the writes are deletions. */
function* writes(seed: number): Iterable<{ key: string; value: string | undefined }> {
  const random = seededRandom(seed);
  for (let i = 0; i < WRITES; i++) {
    const key = `k${random.below(KEYS)}`;
    yield { key, value: random.below(4) === 0 ? undefined : `value ${i}` };
  }
}

it('forEach visits the newest value of each key last', () => {
  const overlay = new Overlay();
  const model = new Map<string, string | undefined>();
  for (const { key, value } of writes(5)) {
    overlay.set(Buffer.from(key), value === undefined ? TOMBSTONE : Buffer.from(value));
    model.set(key, value);
  }
  const expected = new Map<string, string | undefined>();
  overlay.forEach((key, value) => {
    expected.set(String(key), value?.toString());
  });
  expect(expected).toEqual(model);
  // The size counts every write until the first scan, and each key once afterwards.
  expect(overlay.size).toBeGreaterThan(model.size);
  expect(overlay.scan({}).next()).toBeDefined();
  expect(overlay.size).toBe(model.size);
});

it('get returns the newest value of a key, whether or not the overlay is sorted', () => {
  const overlay = new Overlay();
  const model = new Map<string, string | undefined>();
  const random = seededRandom(9);
  for (const { key, value } of writes(6)) {
    overlay.set(Buffer.from(key), value === undefined ? TOMBSTONE : Buffer.from(value));
    model.set(key, value);
    const other = `k${random.below(KEYS)}`;
    const found = overlay.get(Buffer.from(other));
    expect(found === TOMBSTONE ? undefined : found?.toString()).toBe(model.get(other));
    expect(found === undefined).toBe(!model.has(other));
    // An occasional range read sorts the overlay.
    if (random.below(500) === 0) expect(overlay.scan({}).next()?.key.toString()).toMatch(/^k/);
  }
});

it('unordered writes reach the disk sorted, with the newest value of each key', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-writes-'));
  try {
    const model = new Map<string, string>();
    for (const flushes of [false, true]) {
      const store = await LmdbStateStore.open(dir);
      for (const { key, value } of writes(flushes ? 7 : 8)) {
        if (value === undefined) store.delete('current', Buffer.from(key));
        else store.put('current', Buffer.from(key), Buffer.from(value));
        if (value === undefined) model.delete(key);
        else model.set(key, value);
      }
      store.endBatch();
      if (flushes) await store.flush();
      await store.close();
    }
    const store = await LmdbStateStore.open(dir);
    const rows = [...store.range('current', {})].map(({ key, value }) => [`${key}`, `${value}`]);
    await store.close();
    expect(rows).toEqual([...model].sort(([a], [b]) => (a < b ? -1 : 1)));
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
});
