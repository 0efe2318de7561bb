// Implements `npm run build`. Main and renderer are built concurrently, because each uses one core. --if-needed skips
// the build if no source is newer than the last complete one. --if-packing builds only when npm packs the project, from
// here or from a git URL.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installBuildTools, undoGlobalLink } from './git-install.ts';
import { isBuilt } from './is-built.ts';
import { noticesOf, shippedPackages } from './notices.ts';

const root = join(import.meta.dirname, '..', '..');
const stamp = join(root, 'dist', 'built');

async function run(script: string): Promise<boolean> {
  // A shell is needed because npm is a batch file on Windows.
  const options = { cwd: root, stdio: 'inherit', shell: true } as const;
  const [status] = await once(spawn(`npm run --silent ${script}`, options), 'exit');
  return status === 0;
}

const isPacking = process.env.npm_package_resolved !== undefined;
if (process.argv.includes('--if-packing')) {
  if (!isPacking || undoGlobalLink(root)) process.exit(0);
  installBuildTools(root);
}
if (process.argv.includes('--if-needed') && isBuilt(root, stamp)) process.exit(0);
rmSync(stamp, { force: true });
rmSync(join(root, 'dist', 'main', 'cache'), { recursive: true, force: true });
const results = await Promise.all(['build:main', 'build:renderer'].map(run));
if (results.includes(false)) process.exit(1);
writeFileSync(join(root, 'dist', 'THIRD-PARTY-NOTICES.txt'), noticesOf(shippedPackages()));
writeFileSync(stamp, '');
