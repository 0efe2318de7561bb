import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

let dir = '';
const at = (...path: string[]) => join(dir, ...path);

/** Runs a program that prints a word from a module of its own. `before` runs before the cache is enabled. */
function start(before = '', after = ''): string {
  const program = `${before};
    require('./compile-cache.mts').useCompileCache();
    console.log(require('./word.cjs'));
    ${after};`;
  writeFileSync(at('program', 'main.cjs'), program);
  const env = {
    ...process.env,
    NODE_COMPILE_CACHE: undefined,
    NODE_DISABLE_COMPILE_CACHE: undefined,
  };
  return spawnSync(process.execPath, [at('program', 'main.cjs')], {
    encoding: 'utf8',
    env,
  }).stdout.trim();
}

const printing = (word: string) =>
  writeFileSync(at('program', 'word.cjs'), `module.exports = '${word}';`);
/** A rewritten file gets a new inode. */
const inodes = () => globSync('cache/*/*', { cwd: dir }).map((file) => statSync(at(file)).ino);

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-code-'));
  mkdirSync(at('program'));
  copyFileSync(join(import.meta.dirname, 'compile-cache.ts'), at('program', 'compile-cache.mts'));
  printing('one');
});
afterEach(() => rmSync(dir, { recursive: true }));

test('a second start reuses the cache next to the program, until a source file changes', () => {
  expect(start()).toBe('one');
  const first = inodes();
  expect(first).toHaveLength(1);
  expect([start(), inodes()]).toEqual(['one', first]);
  printing('two');
  expect(start()).toBe('two');
});

test('a program that is killed after its start has saved the cache', () => {
  const fasterTimers = `const real = setTimeout;
    globalThis.setTimeout = (callback, ms) => real(callback, ms / 100)`;
  start(fasterTimers, "setTimeout(() => process.kill(process.pid, 'SIGKILL'), 5_000)");
  expect(inodes()).toHaveLength(1);
});

test.skipIf(process.platform === 'win32')(
  'other users cannot reach the cache, even with a umask of 0',
  () => {
    start('process.umask(0)');
    expect(statSync(at('cache')).mode & 0o777).toBe(0o700);
  },
);

test('no cache is written in Electron', () => {
  expect(start("process.versions.electron = '1'")).toBe('one');
  expect(existsSync(at('cache'))).toBe(false);
});

test('a program starts even if the cache cannot be written', () => {
  writeFileSync(at('cache'), 'in the way');
  expect(start()).toBe('one');
});
