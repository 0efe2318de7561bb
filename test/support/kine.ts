// Builds kine, which serves part of etcd's API from a SQL database. The app is tested against it, and it is the
// baseline for benchmarks of our database-backed nodes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { has, programPath } from './programs/find.ts';
import { goEnvironment } from './programs/go.ts';
import { inCache } from './programs/paths.ts';

export const KINE_VERSION = '0.17.6';

const BUILD_TIMEOUT_MS = 600_000;

/** Returns the path of kine with SQLite, or undefined. Tests must not build it, because that exceeds their timeouts. */
export function builtSqliteKine(): string | undefined {
  return existsSync(pathOf(true)) ? pathOf(true) : undefined;
}

function pathOf(withSqlite: boolean): string {
  return inCache(`kine-${KINE_VERSION}${withSqlite ? '-sqlite' : ''}`, 'kine');
}

/** Returns kine's path, building it once for all checkouts. Returns undefined if it is missing and cannot be built. */
export function ensureKine({ withSqlite = false } = {}): string | undefined {
  const path = pathOf(withSqlite);
  if (existsSync(path)) return path;
  if (!has('go') || (withSqlite && !has('gcc'))) return undefined;
  mkdirSync(dirname(path), { recursive: true });
  const env = { ...goEnvironment(), GOBIN: dirname(path) };
  // Optimizing SQLite would take minutes.
  if (withSqlite) Object.assign(env, { CGO_ENABLED: '1', CGO_CFLAGS: '-O0' });
  const args = ['install', '-trimpath', `github.com/k3s-io/kine@v${KINE_VERSION}`];
  const { status, stderr } = spawnSync(programPath('go'), args, {
    env,
    encoding: 'utf8',
    timeout: BUILD_TIMEOUT_MS,
  });
  if (status !== 0) throw new Error(`kine was not built: ${stderr}`);
  return path;
}
