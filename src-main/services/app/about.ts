import { execFile } from 'node:child_process';
import { access, constants, readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import type { About } from '#contract/app/app.ts';
import { packageRoot } from './package-root.ts';

const TIMEOUT_MS = 3_000;

/** The keys of process.versions, with their display names. */
const RUNTIMES = [
  ['electron', 'Electron'],
  ['chrome', 'Chromium'],
  ['node', 'Node.js'],
] as const;

export async function about(
  version: string,
  versions: NodeJS.ProcessVersions = process.versions,
  env: NodeJS.ProcessEnv = process.env,
): Promise<About> {
  const runtimes = RUNTIMES.flatMap(([key, name]) => {
    const found = versions[key];
    return found === undefined ? [] : [{ name, version: found }];
  });
  return {
    versions: [{ name: 'Raftdeck', version }, ...runtimes],
    etcd: await findEtcd(env),
    licence: 'MIT',
  };
}

/** Returns the licence texts that the build has collected. */
export function readNotices(): Promise<string> {
  return readFile(join(packageRoot(), 'dist', 'THIRD-PARTY-NOTICES.txt'), 'utf8');
}

/** Returns the first etcd on PATH that reports its version. */
export async function findEtcd(env: NodeJS.ProcessEnv): Promise<About['etcd']> {
  const name = process.platform === 'win32' ? 'etcd.exe' : 'etcd';
  for (const folder of (env.PATH ?? '').split(delimiter).filter((part) => part !== '')) {
    const path = join(folder, name);
    try {
      await access(path, constants.X_OK);
      const options = { timeout: TIMEOUT_MS, windowsHide: true };
      const { stdout } = await promisify(execFile)(path, ['--version'], options);
      const version = /etcd Version:\s*(\S+)/i.exec(stdout)?.[1];
      if (version !== undefined) return { path, version };
    } catch {
      // The file is missing or is not etcd, so try the next folder.
    }
  }
  return null;
}
