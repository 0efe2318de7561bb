import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { groupAt, groupByFolder, measureNames } from './key-folders.ts';

const inFolder = (folder: string, names: string) => names.split(' ').map((name) => folder + name);

test('groups by the deepest folder that adjacent rows share', () => {
  const keys = ['eu', 'us'].flatMap((region) =>
    inFolder(`/config/${region}/`, 'a/log bb/log c/log'),
  );
  const groups = groupByFolder(keys);
  expect(groups).toEqual([
    { folder: '/config/eu/', from: 0, to: 3, count: 3 },
    { folder: '/config/us/', from: 3, to: 6, count: 3 },
  ]);
  expect(measureNames(keys, groups)).toEqual([5, 6, 5, 5, 6, 5]);
});

const headings = (keys: string[]) =>
  groupByFolder(keys).map(({ folder, count }) => `${folder} ${count}`);

test.each([
  ['a/1 a/2 a/3 b/1 b/2 c/1 c/2 c/3', ['a/ 3', 'b/ 2', 'c/ 3']],
  ['a/1 a/2 a/3 b/1 c/1 c/2 c/3', ['a/ 3', 'b/ 1', 'c/ 3']],
  ['a/1 b/1 c/1 c/2 d/1', ['a/ 1', 'b/ 1', 'c/ 2', 'd/ 1']],
  ['a/providers/1 a/providers/2 b/providers/1', ['a/providers/ 2', 'b/providers/ 1']],
  ['a/1/url a/2/url b/1/url', ['a/ 2', 'b/ 1']],
  ['a/1 b/1 c/1', [' 3']],
  ['admin api/1 api/2 cdn db', [' null', 'api/ 2', ' null']],
  ['a/ a/1 b/ c/ c/1', ['a/ 2', 'b/ 1', 'c/ 2']],
  ['a/ b/ c/', [' 3']],
  ['a/1 a/2 b c/', ['a/ 2', ' null']],
])('counts the instances of each service in %s', (names, expected) => {
  const folder = '/services/';
  expect(headings(inFolder(folder, names))).toEqual(expected.map((text) => folder + text));
});

test('a single key gets no heading beside an unrelated folder', () => {
  expect(headings(['/config/a', '/config/b', '/leader/id'])).toEqual(['/config/ 2']);
});

test('repeats the heading of a folder after a subfolder, without a count', () => {
  expect(groupByFolder(inFolder('/app/', 'a b db/x db/y db/z last'))).toEqual([
    { folder: '/app/', from: 0, to: 2, count: null },
    { folder: '/app/db/', from: 2, to: 5, count: 3 },
    { folder: '/app/', from: 5, to: 6, count: null },
  ]);
});

test.each([
  ['keys without separators', ['a1', 'a2', 'a3']],
  ['keys in the root', ['/a', '/b', '/c']],
  ['a folder for each key', ['/a/x', '/b/x', '/c/x']],
  ['no keys', []],
])('%s get no heading', (_, keys) => {
  expect(groupByFolder(keys)).toEqual([]);
});

test('a key that ends with the separator is listed whole under the heading of its own folder', () => {
  const keys = inFolder('/apisix/', 'consumers/ consumers/web routes/ routes/1 routes/2');
  const groups = groupByFolder(keys);
  expect(groups).toEqual([
    { folder: '/apisix/consumers/', from: 0, to: 2, count: 2 },
    { folder: '/apisix/routes/', from: 2, to: 5, count: 3 },
  ]);
  expect(measureNames(keys, groups)).toEqual([18, 3, 15, 1, 1]);
});

test('takes another separator', () => {
  expect(groupByFolder(['app::a', 'app::b'], '::')).toEqual([
    { folder: 'app::', from: 0, to: 2, count: 2 },
  ]);
});

test('a part of a list gets the same headings as the entire list, except at its edges', () => {
  const random = seededRandom(7);
  const segments = () => Array.from({ length: 1 + random.below(4) }, () => `/${random.below(5)}`);
  const keys = [...new Set(Array.from({ length: 200 }, () => segments().join('')))].sort();
  const all = groupByFolder(keys);
  expect(all.length).toBeGreaterThan(5);
  for (let from = 0; from + 20 <= keys.length; from++) {
    const part = groupByFolder(keys.slice(from, from + 20));
    for (let row = 5; row < 15; row++) {
      expect(groupAt(part, row)?.folder).toBe(groupAt(all, from + row)?.folder);
    }
  }
});
