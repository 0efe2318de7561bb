import { expect, it } from 'vitest';
import type { HistoryEntry } from '#contract/history/history.ts';
import { deletionsOf, readSharedLeases } from './deleted-leases.ts';

/** Returns the deletion of keys that are named after their leases. The key "-" has none. */
function deletion(leases: string[], change: Partial<HistoryEntry> = {}): HistoryEntry {
  const changes = leases.map((id) => ({
    key: Buffer.from(id),
    kind: 'deleted' as const,
    revision: 9,
  }));
  const counts = { created: 0, changed: 0, deleted: leases.length };
  return { revision: 9, counts, changes, summary: null, atMs: null, ...change };
}

it('reports a lease only if all keys of a revision are known to have had it', async () => {
  const entries = [
    deletion(['a', 'a']),
    deletion(['a', 'b']),
    deletion(['a', '-']),
    deletion(['-', 'unread']),
    deletion(['a', 'a'], { counts: { created: 0, changed: 0, deleted: 75 } }),
    deletion(['a', 'a'], { isNet: true }),
    deletion(['b']),
  ];
  const read: string[] = [];
  const leases = await readSharedLeases(entries.map(deletionsOf), async (deletions) =>
    deletions.map(({ key }) => {
      const id = Buffer.from(key).toString();
      read.push(id);
      return { id: id === '-' ? null : id, state: null, hasOutlivedKey: false, renewedAtMs: null };
    }),
  );
  expect(leases.map((lease) => lease?.id ?? null)).toEqual([
    'a',
    null,
    null,
    null,
    null,
    null,
    'b',
  ]);
  expect(read).not.toContain('unread');
});
