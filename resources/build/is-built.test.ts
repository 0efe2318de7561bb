import { mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { isBuilt } from './is-built.ts';

const FILES = [
  'dist/built',
  'docs/keys.md',
  'package.json',
  'resources/icon.svg',
  'src-main/keys/list.test.ts',
  'src-main/keys/list.ts',
  'src-renderer/App.svelte',
];

/** Creates a project that was built an hour ago. */
function builtProject() {
  const root = tempDir();
  onTestFinished(() => removeDir(root));
  const write = (file: string) => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  };
  for (const file of FILES) write(file);
  const builtAt = new Date(Date.now() - 3_600_000);
  for (const path of readdirSync(root, { recursive: true, encoding: 'utf8' })) {
    utimesSync(join(root, path), builtAt, builtAt);
  }
  const remove = (file: string) => rmSync(join(root, file));
  return { write, remove, needsBuild: () => !isBuilt(root, join(root, 'dist/built')) };
}

test.each([
  ['src-main/keys/list.ts', true],
  ['src-renderer/New.svelte', true],
  ['docs/keys.md', true],
  ['package.json', true],
  ['src-main/keys/list.test.ts', false],
  ['start.log', false],
])('after %s was written, a start needs a build: %s', (file, isNeeded) => {
  const { write, needsBuild } = builtProject();
  expect(needsBuild()).toBe(false);
  write(file);
  expect(needsBuild()).toBe(isNeeded);
});

test.each(['src-main/keys/list.ts', 'dist/built'])(
  'a start builds after %s was removed',
  (file) => {
    const { remove, needsBuild } = builtProject();
    remove(file);
    expect(needsBuild()).toBe(true);
  },
);
