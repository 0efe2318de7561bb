/**
 * Reserves ports between choosing and binding them. Two Raftdeck processes that start together would find the same
 * ports free, so each records its choice in a folder that all of the user's processes share. The functions are
 * synchronous, so that the calls of one process cannot interleave.
 */
import { mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';
import { checkPid, isForeign, pidScope } from '#base/fs/liveness.ts';

/** A claim expires after this long, because its node would have bound the port by then. */
export const CLAIM_MS = 60_000;

/** `held` means that another process, which may be running, has an unexpired claim. */
type ClaimState = 'missing' | 'stale' | 'own' | 'held';
type ClaimResult = 'created' | 'renewed' | 'refused';

/**
 * Claims all of these ports, and returns a function that releases those that this process did not already have.
 * Returns null and claims none if another process has claimed one of them.
 */
export function claimPorts(
  ports: readonly number[],
  dir = claimsDir(),
  nowMs: () => number = Date.now,
): (() => void) | null {
  const created: string[] = [];
  const release = (): void => {
    for (const file of created) rmSync(file, { force: true });
  };
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    for (const port of ports) {
      const file = join(dir, String(port));
      const result = claim(file, nowMs);
      if (result === 'created') created.push(file);
      if (result !== 'refused') continue;
      release();
      return null;
    }
  } catch {
    // Claims are best effort. Without a writable folder, the port probe alone decides.
  }
  return release;
}

/** Avoids `os.userInfo`, which throws for a container's user without a passwd entry. Windows has no user IDs. */
export function claimsDir(): string {
  return join(tmpdir(), `raftdeck-ports-${process.geteuid?.() ?? -1}`);
}

function claim(file: string, nowMs: () => number): ClaimResult {
  const state = stateOf(file, nowMs);
  if (state === 'held') return 'refused';
  if (state === 'missing') return writeNew(file);
  if (state === 'stale') return takeOver(file, nowMs);
  const now = new Date(nowMs());
  utimesSync(file, now, now);
  return 'renewed';
}

/** Replaces a stale claim under a lock. Otherwise a second process that found it stale would delete the new claim. */
function takeOver(file: string, nowMs: () => number): ClaimResult {
  const lock = `${file}.takeover`;
  if (claim(lock, nowMs) === 'refused') return 'refused';
  try {
    if (stateOf(file, nowMs) === 'stale') rmSync(file, { force: true });
    return writeNew(file);
  } finally {
    rmSync(lock, { force: true });
  }
}

function writeNew(file: string): ClaimResult {
  try {
    writeFileSync(file, `${process.pid} ${pidScope()}`, { flag: 'wx', mode: 0o600 });
    return 'created';
  } catch (error) {
    if (systemErrorCode(error) === 'EEXIST') return 'refused';
    throw error;
  }
}

function stateOf(file: string, nowMs: () => number): ClaimState {
  try {
    const { mtimeMs } = statSync(file);
    if (nowMs() - mtimeMs > CLAIM_MS) return 'stale';
    // Earlier releases write no scope.
    const [pid, scope] = readFileSync(file, 'utf8').split(' ');
    const owner = { pid: Number(pid), scope };
    // An empty file is still being written.
    if (owner.pid === 0 || isForeign(owner)) return 'held';
    if (owner.pid === process.pid) return 'own';
    return checkPid(owner) === 'exited' ? 'stale' : 'held';
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return 'missing';
    throw error;
  }
}
