import { expect, test } from 'vitest';
import { addRecent, loadRecents, MAX_RECENTS } from './recents.ts';

function memory() {
  const values = new Map<string, string>();
  return {
    values,
    getItem: (key: string) => values.get(key) ?? null,
    setItem: (key: string, value: string) => void values.set(key, value),
  };
}

test('recent items are listed newest first, deduplicated and limited, and exclude keys', () => {
  const store = memory();
  for (const id of ['a', 'b', 'a', 'key-/secret', 'c', 'd', 'e', 'f']) addRecent(store, id);
  expect(loadRecents(store)).toEqual(['f', 'e', 'd', 'c', 'a']);
  expect(loadRecents(store)).toHaveLength(MAX_RECENTS);
});

test('malformed recent items in storage are ignored', () => {
  const store = memory();
  for (const text of ['{', '{}', '7']) {
    store.values.set('raftdeck.palette', text);
    expect(loadRecents(store)).toEqual([]);
  }
  store.values.set('raftdeck.palette', '[1,"a"]');
  expect(loadRecents(store)).toEqual(['a']);
});

test('finds a view that was recorded under its former name', () => {
  const store = { getItem: () => '["view-notes","view-keys","cluster-notes"]', setItem() {} };
  expect(loadRecents(store)).toEqual(['view-store-comparison', 'view-keys', 'cluster-notes']);
});
