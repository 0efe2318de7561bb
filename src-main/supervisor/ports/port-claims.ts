/**
 * Reserves ports between choosing and binding them. Two Raftdeck processes that start together would find the same
 * ports free, so each records its choice in a folder that all of the user's processes share.
 */
import { mkdir, open, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import { checkPid, isForeign, pidScope } from '#base/fs/liveness.ts';

/** A claim expires after this long, because its node would have bound the port by then. */
export const CLAIM_MS = 60_000;

/** Claims all of these ports. Returns false and claims none if another process has claimed one of them. */
export async function claimPorts(
  ports: readonly number[],
  dir = claimsDir(),
  nowMs: () => number = Date.now,
): Promise<boolean> {
  try {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const claimed: string[] = [];
    for (const port of ports) {
      const file = join(dir, String(port));
      if (await claim(file, nowMs())) {
        claimed.push(file);
        continue;
      }
      await Promise.all(claimed.map((one) => rm(one, { force: true })));
      return false;
    }
    return true;
  } catch {
    // Claims are best effort. Without a writable folder, the port probe alone decides.
    return true;
  }
}

function claimsDir(): string {
  return join(tmpdir(), `raftdeck-ports-${userInfo().uid}`);
}

async function claim(file: string, nowMs: number): Promise<boolean> {
  if (await writeNew(file)) return true;
  if (await isHeld(file, nowMs)) return false;
  await rm(file, { force: true });
  return writeNew(file);
}

async function writeNew(file: string): Promise<boolean> {
  try {
    const handle = await open(file, 'wx', 0o600);
    await handle.writeFile(`${process.pid} ${pidScope()}`);
    await handle.close();
    return true;
  } catch (error) {
    if (systemErrorCode(error) === 'EEXIST') return false;
    throw error;
  }
}

/** Returns whether another process that may be running holds an unexpired claim. */
async function isHeld(file: string, nowMs: number): Promise<boolean> {
  try {
    const { mtimeMs } = await stat(file);
    if (nowMs - mtimeMs > CLAIM_MS) return false;
    // Earlier releases write no scope.
    const [pid, scope] = (await readFile(file, 'utf8')).split(' ');
    const owner = { pid: Number(pid), scope };
    // An empty file is still being written.
    if (owner.pid === 0 || isForeign(owner)) return true;
    return owner.pid !== process.pid && checkPid(owner) !== 'exited';
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return false;
    throw error;
  }
}
