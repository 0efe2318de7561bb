/** Runs servers as another user if the tests run as root: PostgreSQL refuses root, and sshd would need its own account. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chownSync,
  existsSync,
  lstatSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { type ProgramName, programPath } from './find.ts';

/** Not `nobody`, which sshd rejects where systemd defines that user. */
const NAME = 'daemon';
const IS_ROOT = process.getuid?.() === 0;

const idOf = (flag: string): number => Number(execFileSync('id', [flag, NAME]));

/** Options for `spawn`. */
export const SERVER_USER: { uid?: number; gid?: number } = IS_ROOT
  ? { uid: idOf('-u'), gid: idOf('-g') }
  : {};

export const serverUserName = (): string => (IS_ROOT ? NAME : userInfo().username);

export function giveToServerUser(...paths: string[]): void {
  const { uid, gid } = SERVER_USER;
  if (uid === undefined || gid === undefined) return;
  for (const path of paths) chownSync(path, uid, gid);
}

/**
 * Returns a path at which the server's user can run the program. Root's cache is usually private, so an installation
 * there is copied to the temporary folder, once for all workers.
 */
export function serverProgram(name: ProgramName): string {
  const path = realpathSync(programPath(name));
  if (!IS_ROOT || spawnSync('/bin/sh', ['-c', 'test -x "$0"', path], SERVER_USER).status === 0)
    return path;
  const prefix = dirname(dirname(path));
  if (!['root', 'conda-meta'].some((marker) => existsSync(join(prefix, marker)))) {
    throw new Error(`The user ${NAME} cannot run ${path}. Move it, or run the tests without root.`);
  }
  const copy = join(tmpdir(), `rd-${name}-${lstatSync(prefix).mtimeMs}`);
  if (!existsSync(copy)) copyForEveryone(prefix, copy);
  if (lstatSync(copy).uid !== 0) throw new Error(`${copy} belongs to another user. Delete it.`);
  return join(copy, relative(prefix, path));
}

function copyForEveryone(from: string, to: string): void {
  const partial = mkdtempSync(`${to}-`);
  try {
    execFileSync('cp', ['-RP', `${from}/.`, partial]);
    execFileSync('chmod', ['-R', 'a+rX', partial]);
    renameSync(partial, to);
  } catch (error) {
    rmSync(partial, { recursive: true, force: true });
    // Another worker may have finished first.
    if (!existsSync(to)) throw error;
  }
}
