// Makes `npm install -g GIT_URL` work. To prepare its clone, npm runs a second `npm install` there, which inherits
// --global. That installs no dependencies, and instead replaces the installation's folder with a link to the clone,
// which npm later deletes. The `prepare` script runs in both commands, and repairs both effects.
import { execSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, realpathSync, renameSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';

/** In the second command, puts back the folder that npm has moved aside. Returns false in any other command. */
export function undoGlobalLink(clone: string): boolean {
  const { npm_config_global_prefix: prefix, npm_package_name: name } = process.env;
  // npm sets this variable while it prepares a git dependency.
  if (!process.env._PACOTE_NO_PREPARE_ || !prefix || !name) return false;
  const modules = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules');
  const link = join(modules, name);
  if (!existsSync(link) || realpathSync(link) !== realpathSync(clone)) return false;
  const isMoved = (entry: string) => new RegExp(`^\\.${name}-[a-zA-Z0-9]{8}$`).test(entry);
  const moved = readdirSync(modules).find(isMoved);
  unlinkSync(link);
  if (moved !== undefined) renameSync(join(modules, moved), link);
  // The first command unpacks the dependencies concurrently, so some may have gone through the link.
  const strayed = join(clone, 'node_modules');
  if (existsSync(strayed)) cpSync(strayed, join(link, 'node_modules'), { recursive: true });
  return true;
}

/** Installs the packages that the build needs, if they are missing. */
export function installBuildTools(root: string): void {
  if (existsSync(join(root, 'node_modules', 'vite'))) return;
  const flags = '--global=false --location=project --include=dev --include=optional';
  // The engines of a build tool do not matter to the user, who gives --engine-strict for Raftdeck's.
  const lenient = '--engine-strict=false --ignore-scripts --dry-run=false';
  // `npm pack --json` prints its result on stdout.
  execSync(`npm ci ${flags} ${lenient}`, { cwd: root, stdio: [0, 2, 2] });
}
