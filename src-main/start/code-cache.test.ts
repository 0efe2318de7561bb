// @module-tag integration
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformWithOxc } from 'vite';
import { afterEach, beforeEach, expect, test } from 'vitest';

let dir = '';
const at = (...path: string[]) => join(dir, ...path);
const printing = (word: string) =>
  writeFileSync(at('program', 'word.js'), `exports.word = () => '${word}';`);
const start = (...flags: string[]) =>
  execFileSync(process.execPath, [...flags, at('start.mjs')], { encoding: 'utf8' }).trim();
const cached = () => readdirSync(at('cache')).map((name) => at('cache', name));
/** A rewritten file gets a new inode. */
const inodes = () => cached().map((file) => statSync(file).ino);

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-code-'));
  mkdirSync(at('program'));
  const source = join(import.meta.dirname, 'code-cache.ts');
  const { code } = await transformWithOxc(readFileSync(source, 'utf8'), source);
  const main = JSON.stringify(at('program', 'main.js'));
  writeFileSync(at('start.mjs'), `${code}\nconsole.log(loadCached(${main}).said);`);
  writeFileSync(
    at('program', 'main.js'),
    "exports.said = require('./word.js').word() + require('node:path').extname(__filename); // end",
  );
  printing('one');
});
afterEach(() => rmSync(dir, { recursive: true }));

test('a second start reuses the cache, and different V8 flags get separate cache files', () => {
  expect(start()).toBe('one.js');
  const first = inodes();
  expect(first).toHaveLength(2);
  expect([start(), inodes()]).toEqual(['one.js', first]);
  expect([start('--no-opt'), cached().length]).toEqual(['one.js', 4]);
});

test('a changed source file invalidates the cache even if its length is the same', () => {
  start();
  printing('two');
  expect(start()).toBe('two.js');
});

test('a damaged cache is not run, and is replaced', () => {
  start();
  const [main = '', word = ''] = cached();
  const damaged = Buffer.from(readFileSync(word, 'latin1').replace('one', 'bad'), 'latin1');
  expect(damaged.includes('bad')).toBe(true);
  writeFileSync(word, damaged);
  writeFileSync(main, '');
  expect(start()).toBe('one.js');
  expect(readFileSync(word).includes('bad')).toBe(false);
  expect(statSync(main).size).toBeGreaterThan(0);
});

test.skipIf(process.platform === 'win32')(
  'the cache is not writable by other users, even with a umask of 0',
  () => {
    start('--import', 'data:text/javascript,process.umask(0)');
    const modes = [at('cache'), ...cached()].map((path) => statSync(path).mode & 0o777);
    expect(modes).toEqual([0o755, 0o644, 0o644]);
  },
);

test('no cache is written in Electron', () => {
  expect(start('--import', 'data:text/javascript,process.versions.electron="1"')).toBe('one.js');
  expect(readdirSync(dir)).not.toContain('cache');
});

test('a program starts even if the cache cannot be written', () => {
  writeFileSync(at('cache'), 'in the way');
  expect(start()).toBe('one.js');
});
