// Builds kine, which serves part of etcd's API from a SQL database. It is the baseline for benchmarks of our
// database-backed nodes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { has, programPath } from './programs/find.mjs';
import { goEnvironment } from './programs/go.mjs';
import { inCache } from './programs/paths.mjs';

export const KINE_VERSION = '0.17.6';

const BUILD_TIMEOUT_MS = 600_000;
const FOLDER = inCache(`kine-${KINE_VERSION}`);

/** Returns kine's path, building it once for all checkouts. Returns undefined if it is missing and Go is too. */
export function ensureKine() {
  const path = join(FOLDER, 'kine');
  if (existsSync(path)) return path;
  if (!has('go')) return undefined;
  mkdirSync(FOLDER, { recursive: true });
  const env = { ...goEnvironment(), GOBIN: FOLDER };
  const args = ['install', '-trimpath', `github.com/k3s-io/kine@v${KINE_VERSION}`];
  const { status, stderr } = spawnSync(programPath('go'), args, {
    env,
    encoding: 'utf8',
    timeout: BUILD_TIMEOUT_MS,
  });
  if (status !== 0) throw new Error(`kine was not built: ${stderr}`);
  return path;
}
