import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');
/** Maps electron-builder's platform names to npm's. */
const NPM_OS: Readonly<Record<string, string>> = { linux: 'linux', mac: 'darwin', win: 'win32' };

/**
 * Installs the run-time dependencies for another platform. npm selects the right binaries and verifies them against the
 * lock file. The checkout's own node_modules is not changed.
 */
export function installModules(os: string, arch: string): void {
  const folder = join(ROOT, 'dist', 'modules', `${os}-${arch}`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const name of ['package.json', 'package-lock.json', '.npmrc']) {
    copyFileSync(join(ROOT, name), join(folder, name));
  }
  const target = [`--os=${NPM_OS[os]}`, `--cpu=${arch}`, '--libc=glibc'];
  const quick = ['--omit=dev', '--ignore-scripts', '--no-bin-links', '--prefer-offline'];
  const isWindows = process.platform === 'win32';
  execFileSync(isWindows ? 'npm.cmd' : 'npm', ['ci', '--silent', ...target, ...quick], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
    shell: isWindows,
  });
  // npm silently skips optional dependencies, such as binaries, that it cannot download.
  const binaries = join(folder, 'node_modules', '@lmdb', `lmdb-${NPM_OS[os]}-${arch}`);
  if (!existsSync(binaries)) throw new Error(`npm has fetched no LMDB for ${os}-${arch}`);
}
