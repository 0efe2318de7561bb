/** Temporary folders for user data. Each names its process and has its guard, so that it can be deleted after a crash. */
import { randomUUID } from 'node:crypto';
import { lstat, mkdir, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Disposable } from '#base/disposable.ts';
import { cleanUp, cleanUpSync } from '#base/fs/clean-up.ts';
import { checkOwner, lastingPidScope } from '#base/fs/liveness.ts';
import { holdGuard } from '#base/fs/process-guard.ts';
import { temporaryFolder } from '#base/fs/temporary-file.ts';

const PREFIX = 'raftdeck-scratch-';
/** The name holds the owner's pid and its scope, which later processes read to find abandoned folders. */
const NAME = new RegExp(`^${PREFIX}(\\d{1,9})-[0-9a-f-]{36}(?:\\.([0-9a-f]{8}))?$`);

/** A folder that only this user can read. The caller deletes it after use. */
export class ScratchFolder implements Disposable {
  readonly path: string;
  #guard: Disposable | undefined;

  constructor(parent: string = temporaryFolder()) {
    this.path = join(parent, `${PREFIX}${process.pid}-${randomUUID()}.${lastingPidScope()}`);
  }

  /** The parent must exist. */
  async create(): Promise<this> {
    await mkdir(this.path, { mode: 0o700 });
    this.#guard = holdGuard(this.path);
    return this;
  }

  /** Returns false if any of the folder remains. */
  async delete(): Promise<boolean> {
    return cleanUp(this.path).finally(() => this.#releaseGuard());
  }

  /** Deletes the folder synchronously. */
  dispose(): void {
    cleanUpSync(this.path);
    this.#releaseGuard();
  }

  #releaseGuard(): void {
    this.#guard?.dispose();
    this.#guard = undefined;
  }
}

/** Returns whether `name` is a scratch folder whose process has certainly exited. */
export async function isAbandonedScratch(parent: string, name: string): Promise<boolean> {
  // Without a scope in the name, the pid may be that of any container.
  const [, pid, scope = 'unrecorded'] = NAME.exec(name) ?? [];
  if (pid === undefined) return false;
  return (await checkOwner({ pid: Number(pid), scope }, join(parent, name))) === 'exited';
}

export function isScratchName(name: string): boolean {
  return NAME.test(name);
}

/** Deletes this user's scratch folders of exited processes from the system's temporary folder. */
export async function sweepScratchFolders(): Promise<void> {
  // Earlier releases left their folders in tmpdir().
  for (const folder of new Set([temporaryFolder(), tmpdir()])) {
    for (const name of (await readdir(folder).catch(() => [])).filter(isScratchName)) {
      const path = join(folder, name);
      const stats = await lstat(path).catch(() => null);
      if (stats === null || stats.uid !== (process.getuid?.() ?? stats.uid)) continue;
      if (await isAbandonedScratch(folder, name)) await cleanUp(path);
    }
  }
}
