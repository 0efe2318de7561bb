import { expect, test } from 'vitest';
import { ListMode } from './list-mode.svelte.ts';

function memory() {
  const items = new Map<string, string>();
  return {
    items,
    getItem: (name: string) => items.get(name) ?? null,
    setItem: (name: string, text: string) => void items.set(name, text),
  };
}

test('the list mode is remembered per cluster', () => {
  const store = memory();
  const mode = new ListMode(store, 'a');
  expect([mode.kind, mode.separator]).toEqual(['flat', '/']);
  mode.setKind('tree');
  mode.setSeparator('::');
  mode.setSeparator('');
  mode.setShare(0.3);
  mode.toggleColumn('size');
  mode.toggleColumn('value');
  const again = new ListMode(store, 'a');
  expect([again.kind, again.separator]).toEqual(['tree', '::']);
  expect([again.share, again.columns]).toEqual([0.3, { value: false, size: true }]);
  expect(new ListMode(store, 'b').kind).toBe('flat');
});

test('values are shown despite the default that an earlier version stored', () => {
  const store = memory();
  store.items.set('raftdeck.keys-list.a', '{"kind":"tree","value":false}');
  expect(new ListMode(store, 'a').columns.value).toBe(true);
});

test('the list is sized by its names despite the share that an earlier version stored by default', () => {
  const store = memory();
  store.items.set('raftdeck.keys-list.a', '{"kind":"flat","share":0.5}');
  expect(new ListMode(store, 'a').share).toBeNull();
});

test('the list mode falls back to defaults if storage is missing or malformed', () => {
  const store = memory();
  store.items.set('raftdeck.keys-list.a', '{"kind":4,"separator":""');
  expect(new ListMode(store, 'a').kind).toBe('flat');
  store.items.set('raftdeck.keys-list.a', '{"kind":"tree","separator":""}');
  expect(new ListMode(store, 'a').separator).toBe('/');
  const without = new ListMode(null, 'a');
  without.setKind('tree');
  expect(without.kind).toBe('tree');
});
