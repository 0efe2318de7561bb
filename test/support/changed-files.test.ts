// @module-tag integration
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { GLOBAL_CHECKS, listChanged, listNearTests, withoutDeleted } from './changed-files.ts';
import { root as projectRoot } from './commands.ts';

/** Skips the tests in a copy of the sources on a machine without Git. */
const testWithGit = test.skipIf(spawnSync('git', ['--version']).status !== 0);

const COMMITTED = [
  'docs/leases.md',
  'src/keys/keys.test.ts',
  'src/keys/keys.ts',
  'src/leases/ended/list.ts',
  'src/leases/leases.test.ts',
  'src/leases/leases.ts',
  'src/leases/locks/locks.test.ts',
  'src/leases/locks/locks.ts',
  'src/leases/view.dom.test.ts',
  'src/leases-old/old.test.ts',
];
const OF_LEASES = ['src/leases/leases.test.ts', 'src/leases/view.dom.test.ts'];

function createRepository() {
  const root = mkdtempSync(join(tmpdir(), 'raftdeck-near-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  // A Git hook sets variables that would redirect these commands to the project's own repository.
  const env = { PATH: process.env.PATH };
  const git = (...args: string[]) => execFileSync('git', args, { cwd: root, env, stdio: 'pipe' });
  const write = (file: string, text = 'changed') => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  const commit = () => {
    git('add', '.');
    git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '-m', 'test');
  };
  git('init');
  for (const file of COMMITTED) write(file, file);
  write('.gitignore', 'dist\n');
  commit();
  const select = (since = 'HEAD') => listNearTests(root, listChanged(root, since));
  return { root, git, write, commit, select };
}

testWithGit.each([
  ['src/leases/leases.ts', OF_LEASES],
  ['src/leases/locks/locks.ts', ['src/leases/locks/locks.test.ts']],
  ['src/leases/ended/list.ts', OF_LEASES],
  ['src/leases/新 文件.ts', OF_LEASES],
  ['src/users/users.test.ts', ['src/users/users.test.ts']],
  ['docs/leases.md', []],
  ['dist/built.test.ts', []],
])('a change to %s selects %j', (file, tests) => {
  const { write, select } = createRepository();
  write(file);
  expect(select()).toEqual(tests);
});

testWithGit('selects both folders of a moved file, but no deleted test', () => {
  const { root, git, select } = createRepository();
  git('mv', 'src/keys/keys.ts', 'src/leases/keys.ts');
  rmSync(join(root, 'src/leases/view.dom.test.ts'));
  expect(select()).toEqual(['src/keys/keys.test.ts', 'src/leases/leases.test.ts']);
  expect(withoutDeleted(root, listChanged(root, 'HEAD'))).toEqual(['src/leases/keys.ts']);
});

testWithGit('includes committed changes only when comparing with an older commit', () => {
  const { write, commit, select } = createRepository();
  write('src/leases/leases.ts');
  commit();
  expect(select()).toEqual([]);
  expect(select('HEAD~1')).toEqual(OF_LEASES);
});

test('every check of the messages and the manual exists', () => {
  expect(withoutDeleted(projectRoot, GLOBAL_CHECKS)).toEqual(GLOBAL_CHECKS);
});

test('test:near refuses an unknown commit, and suggests a valid form', () => {
  const args = ['test/support/near.ts', 'no-such-commit'];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: projectRoot });
  expect(status).toBe(2);
  expect(String(stderr)).toContain('Cannot compare with "no-such-commit". Name a commit');
});
