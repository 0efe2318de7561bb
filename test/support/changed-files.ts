// Lists the files that differ from a commit, and the tests that are near them.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';

/** These tests read all sources or pages, so any change can break them. */
export const GLOBAL_CHECKS: readonly string[] = [
  'src-renderer/lib/i18n/i18n.test.ts',
  'src-renderer/lib/i18n/main-messages.test.ts',
  'src-renderer/lib/i18n/unused-messages.test.ts',
  'test/support/doc-links.test.ts',
  'test/support/manual.test.ts',
  'test/support/message-ids.test.ts',
];

const UNTRACKED = ['--others', '--exclude-standard'];

function listWithGit(root: string, command: string, ...args: string[]): string[] {
  const options = { cwd: root, encoding: 'utf8', stdio: 'pipe' } as const;
  return execFileSync('git', [command, '-z', ...args], options)
    .split('\0')
    .filter(Boolean);
}

/** Returns the changed, new and deleted files. A renamed file is listed under both names. */
export function listChanged(root: string, since: string): string[] {
  return [
    ...listWithGit(root, 'diff', '--name-only', '--relative', '--no-renames', since, '--'),
    ...listWithGit(root, 'ls-files', ...UNTRACKED),
  ];
}

export function withoutDeleted(root: string, files: readonly string[]): string[] {
  return files.filter((file) => existsSync(join(root, file)));
}

/** Returns the tests in the folder of each file or, if it has none, in the closest folder above it that has some. */
export function listNearTests(root: string, files: readonly string[]): string[] {
  const listed = listWithGit(root, 'ls-files', '--cached', ...UNTRACKED, '*.test.ts');
  const tests = withoutDeleted(root, listed);
  const testsNear = (path: string): string[] => {
    const folder = posix.dirname(path);
    const found = tests.filter((test) => posix.dirname(test) === folder);
    return found.length > 0 || folder === '.' ? found : testsNear(folder);
  };
  return [...new Set(files.flatMap(testsNear))].sort();
}
