// Implements `npm run build`. Main and renderer are built concurrently, because each uses one core. --if-needed skips
// the build if no source is newer than the last complete one. --if-packing builds only when npm packs the project, from
// here or from a git URL.
import '../../bin/needs-node.js';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installBuildTools, undoGlobalLink } from './git-install.mjs';
import { noticesOf, shippedPackages } from './notices.mjs';

const root = join(import.meta.dirname, '..', '..');
const stamp = join(root, 'dist', 'built');
/** A build reads these folders, except for their tests, and such files at the top level. */
const SOURCES = ['src-main', 'src-renderer', 'resources', 'docs'];
const TOP_FILES = /^LICENSE$|\.(json|md|[cm]?[jt]s)$/;

function isBuilt() {
  const builtMs = statSync(stamp, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const isNewer = (path) => statSync(path).mtimeMs > builtMs;
  // A folder's own mtime changes when a file is removed.
  const hasChanged = (folder) =>
    isNewer(folder) ||
    readdirSync(folder, { withFileTypes: true }).some((entry) => {
      const path = `${folder}/${entry.name}`;
      return entry.isDirectory() ? hasChanged(path) : !path.endsWith('.test.ts') && isNewer(path);
    });
  const files = readdirSync(root).filter((name) => TOP_FILES.test(name));
  return (
    !files.some((name) => isNewer(join(root, name))) &&
    !SOURCES.some((name) => hasChanged(join(root, name)))
  );
}

async function run(script) {
  // A shell is needed because npm is a batch file on Windows.
  const options = { cwd: root, stdio: 'inherit', shell: true };
  const [status] = await once(spawn(`npm run --silent ${script}`, options), 'exit');
  return status === 0;
}

const isPacking = process.env.npm_package_resolved !== undefined;
if (process.argv.includes('--if-packing')) {
  if (!isPacking || undoGlobalLink(root)) process.exit(0);
  installBuildTools(root);
}
if (process.argv.includes('--if-needed') && isBuilt()) process.exit(0);
rmSync(stamp, { force: true });
rmSync(join(root, 'dist', 'main', 'cache'), { recursive: true, force: true });
const results = await Promise.all(['build:main', 'build:renderer'].map(run));
if (results.includes(false)) process.exit(1);
writeFileSync(join(root, 'dist', 'THIRD-PARTY-NOTICES.txt'), noticesOf(shippedPackages()));
writeFileSync(stamp, '');
