import { expect, test } from 'vitest';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { MAX_MARKED_FOLDERS, MarkedFolders } from './marked-folders.svelte.ts';

/** Applies marks in order. A trailing slash denotes a folder, and a leading minus unmarks. */
function marked(...marks: string[]): MarkedFolders {
  const folders = new MarkedFolders();
  for (const mark of marks) {
    const at = utf8Encode(mark.replace('-', ''));
    if (mark.endsWith('/')) folders.setFolder(at, !mark.startsWith('-'));
    else folders.takeOut(at);
  }
  return folders;
}

const ranges = (folders: MarkedFolders) =>
  folders.ranges.map(({ prefix, rangeEnd }) =>
    [prefix, ...(rangeEnd === undefined ? [] : [rangeEnd])].map(displayBytes).join(' .. '),
  );

test('marking a folder replaces the marks of its subfolders, and covers its keys', () => {
  const folders = marked('/a/b/', '/a/c/', '/b/', '/a/');
  expect(ranges(folders)).toEqual(['/b/', '/a/']);
  expect(folders.hasKey(utf8Encode('/a/b/key'))).toBe(true);
  expect(folders.hasKey(utf8Encode('/ab'))).toBe(false);
  folders.setFolder(utf8Encode('/a/'), false);
  expect(ranges(folders)).toEqual(['/b/']);
});

test('keys and subfolders can be excluded from a marked folder, and marked again', () => {
  const folders = marked('/a/', '-/a/k', '-/a/b/', '/a/b/c/', '-/a/b/c/x');
  const has = (key: string) => folders.hasKey(utf8Encode(key));
  expect(['/a/j', '/a/k', '/a/k2', '/a/b/x', '/a/b/c/y', '/a/b/c/x'].map(has)).toEqual([
    ...[true, false, true],
    ...[false, true, false],
  ]);
  expect(ranges(folders)).toEqual([
    '/a/ .. /a/b/',
    '/a/b0 .. /a/k',
    '/a/k\\x00 .. /a0',
    '/a/b/c/ .. /a/b/c/x',
    '/a/b/c/x\\x00 .. /a/b/c0',
  ]);
  expect([folders.count, folders.outCount]).toEqual([2, 3]);
  const mixed = (prefix: string) => folders.isMixed(utf8Encode(prefix));
  expect(['/', '/a/', '/a/b/', '/a/b/c/', '/a/d/'].map(mixed)).toEqual([
    ...[true, true, true],
    ...[true, false],
  ]);
  // An entry in the same state as its parent needs no mark of its own.
  folders.setFolder(utf8Encode('/a/b/'), true);
  expect(folders.putBack(utf8Encode('/a/k'))).toBe(true);
  expect(folders.putBack(utf8Encode('/a/j'))).toBe(false);
  expect([ranges(folders), folders.isMixed(utf8Encode('/a/'))]).toEqual([['/a/'], false]);
});

test('a folder at the end of the key space can exclude the key that equals its prefix', () => {
  const folders = new MarkedFolders();
  folders.setFolder(Uint8Array.of(255), true);
  folders.takeOut(Uint8Array.of(255));
  expect(ranges(folders)).toEqual(['\\xff\\x00 .. \\x00']);
  expect(folders.hasFolder(Uint8Array.of(255))).toBe(true);
});

test('the number of marks is limited', () => {
  const folders = new MarkedFolders();
  const mark = (i: number, isIn = true) => folders.setFolder(utf8Encode(`${i}/`), isIn);
  for (let i = 0; i < MAX_MARKED_FOLDERS; i++) expect(mark(i)).toBe(true);
  expect(mark(MAX_MARKED_FOLDERS)).toBe(false);
  expect(folders.takeOut(utf8Encode('1/k'))).toBe(false);
  expect(mark(0, false)).toBe(true);
});
