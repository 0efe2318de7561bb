import { expect, test } from 'vitest';
import { memoryStorage } from '#lib/text-storage.ts';
import { ListMode } from './list-mode.svelte.ts';

test('the list mode is remembered per cluster', () => {
  const store = memoryStorage();
  const mode = new ListMode(store, 'a');
  expect([mode.kind, mode.separator]).toEqual(['flat', '/']);
  mode.setKind('tree');
  mode.setSeparator('::');
  mode.setSeparator('');
  mode.setShare(0.3);
  mode.toggleSizes();
  const again = new ListMode(store, 'a');
  expect([again.kind, again.separator]).toEqual(['tree', '::']);
  expect([again.share, again.showsSizes]).toEqual([0.3, true]);
  expect(new ListMode(store, 'b').kind).toBe('flat');
});

test('the list is sized by its names despite the share that an earlier version stored by default', () => {
  const store = memoryStorage();
  store.setItem('raftdeck.keys-list.a', '{"kind":"flat","share":0.5}');
  expect(new ListMode(store, 'a').share).toBeNull();
});

test('the list mode falls back to defaults if storage is malformed', () => {
  const store = memoryStorage();
  store.setItem('raftdeck.keys-list.a', '{"kind":4,"separator":""');
  expect(new ListMode(store, 'a').kind).toBe('flat');
  store.setItem('raftdeck.keys-list.a', '{"kind":"tree","separator":""}');
  expect(new ListMode(store, 'a').separator).toBe('/');
});
