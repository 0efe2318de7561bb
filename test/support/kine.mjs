// Builds kine, which serves part of etcd's API from a SQL database. It is the baseline for benchmarks of our
// database-backed nodes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { onPath } from './chromium.mjs';

export const KINE_VERSION = '0.17.6';

const BUILD_TIMEOUT_MS = 600_000;
const FOLDER = join(
  process.env.XDG_CACHE_HOME || join(homedir(), '.cache'),
  'raftdeck',
  `kine-${KINE_VERSION}`,
);

/** Returns kine's path, building it once for all checkouts. Returns undefined if it is missing and Go is too. */
export function ensureKine() {
  const path = join(FOLDER, 'kine');
  if (existsSync(path)) return path;
  if (onPath('go') === undefined) return undefined;
  mkdirSync(FOLDER, { recursive: true });
  // Disabling cgo leaves out SQLite.
  const env = { ...process.env, GOBIN: FOLDER, CGO_ENABLED: '0' };
  const args = ['install', '-trimpath', `github.com/k3s-io/kine@v${KINE_VERSION}`];
  const { status, stderr } = spawnSync('go', args, {
    env,
    encoding: 'utf8',
    timeout: BUILD_TIMEOUT_MS,
  });
  if (status !== 0) throw new Error(`kine was not built: ${stderr}`);
  return path;
}
