// Installs programs from conda-forge into a cache that all checkouts share.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { onPath } from './chromium.mjs';

const INSTALL_TIMEOUT_MS = 300_000;

/** Resolves a folder inside the cache. An absolute path is used as is. */
const prefixOf = (folder) =>
  resolve(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'raftdeck', folder);

/** Returns the path of a program already installed in this folder, or undefined. */
export function condaProgram(folder, program) {
  const path = join(prefixOf(folder), 'bin', program);
  return existsSync(path) ? path : undefined;
}

/** Like `condaProgram`, but first installs a missing package if micromamba is available. */
export function ensureCondaProgram(folder, program, packageName) {
  if (condaProgram(folder, program) === undefined && onPath('micromamba') !== undefined) {
    const args = ['create', '-y', '-q', '-p', prefixOf(folder), '-c', 'conda-forge', packageName];
    spawnSync('micromamba', args, { stdio: 'ignore', timeout: INSTALL_TIMEOUT_MS });
  }
  return condaProgram(folder, program);
}
