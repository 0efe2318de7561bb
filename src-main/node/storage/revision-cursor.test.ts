import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { LmdbEnvironment } from './environment.ts';
import { LmdbStateStore } from './lmdb-store.ts';
import { revisionKey } from './schema/revisions.ts';

const ROWS = 300;
const keyOf = (i: number) => revisionKey(2 + Math.floor(i / 7), i % 7);

it('reads the same revisions as a search in any order, and an ascending run almost without searches', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-cursor-'));
  const store = await LmdbStateStore.open(dir);
  const searches = vi.spyOn(LmdbEnvironment.prototype, 'peek');
  onTestFinished(async () => {
    searches.mockRestore();
    await store.close();
    await rm(dir, { recursive: true });
  });
  const check = (order: number[]) => {
    const reader = store.revisionReader();
    for (const i of order) {
      const row = reader.peek(keyOf(i));
      const text = row && Buffer.from(row.buffer, row.byteOffset, row.length).toString();
      expect(text).toBe(store.get('revisions', keyOf(i))?.toString());
    }
    reader.close();
  };
  const all = Array.from({ length: ROWS }, (_, i) => i);
  // Large rows take another path through the binding.
  for (const i of all)
    store.put('revisions', keyOf(i), Buffer.alloc(i % 100 === 50 ? 200_000 : 20 + i, `${i},`));
  await store.flush();
  check(all);
  expect(searches.mock.calls.length).toBeLessThan(10);

  const random = seededRandom(1);
  for (let round = 0; round < 4; round++) {
    for (let i = 0; i < 5; i++) {
      store.delete('revisions', keyOf(random.below(ROWS)));
      store.put('revisions', keyOf(random.below(ROWS)), Buffer.from(`round ${round}`));
    }
    if (round % 2 === 1) await store.flush();
    check([...all, ROWS].map((i) => (random.below(12) === 0 ? random.below(ROWS) : i)));
  }
});
