import { expect, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { KeyBookmarks, MAX_RECENT, MAX_STARRED } from './key-bookmarks.svelte.ts';

test('stars are kept per cluster, and two tabs do not overwrite each other', () => {
  const store = memoryStorage();
  const [one, other] = [new KeyBookmarks(store, 'a'), new KeyBookmarks(store, 'a')];
  one.toggleStar(Uint8Array.of(0xff));
  other.toggleStar(utf8Encode('/b'));
  expect(new KeyBookmarks(store, 'a').starred).toEqual(['/b', '\\xff']);
  expect(new KeyBookmarks(store, 'b').starred).toEqual([]);
  other.toggleStar(utf8Encode('/b'));
  expect(other.starred).toEqual(['\\xff']);
});

test('both lists are bounded, and a malformed entry is replaced', () => {
  const store = memoryStorage();
  store.setItem('raftdeck.keys-bookmarks.a', '{"starred":[4],"recent":7}');
  const bookmarks = new KeyBookmarks(store, 'a');
  for (let i = 0; i < MAX_STARRED; i++) {
    bookmarks.toggleStar(utf8Encode(`k${i}`));
    bookmarks.visit(utf8Encode(`k${i}`));
  }
  expect(bookmarks.toggleStar(utf8Encode('more'))).toBe(false);
  bookmarks.visit(utf8Encode('k98'));
  expect(bookmarks.recent).toHaveLength(MAX_RECENT);
  expect(bookmarks.recent.slice(0, 3)).toEqual(['k98', 'k99', 'k97']);
});

test.each([
  [['/a'], ['/b'], ['/a']],
  [['/a', '/b'], ['/b'], ['/a', '/b']],
  [['/b'], ['/b'], ['/b']],
])('the stars %j follow a rename, and its undo and redo after a restart', (stars, done, undone) => {
  const store = memoryStorage();
  const open = () => new KeyBookmarks(store, 'a');
  for (const star of stars) open().toggleStar(utf8Encode(star));
  open().rename('b1', utf8Encode('/a'), utf8Encode('/b'));
  const starsIf = (state: 'running' | 'done' | 'undone') => {
    open().followUndos([{ id: 'b1', state }]);
    return open().starred;
  };
  const states = ['running', 'done', 'undone', 'undone', 'done'] as const;
  expect(states.map(starsIf)).toEqual([done, done, undone, undone, done]);
});
