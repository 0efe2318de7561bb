import * as fs from 'node:fs';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { leaveKilledGuard } from '../testing/killed-guard.ts';
import { checkOwner, checkPid, ownOrigin, pidScope } from './liveness.ts';
import { holdGuard, probeGuard } from './process-guard.ts';

/** No system has such a pid. */
const EXITED_PID = 2 ** 30;
const FOREIGN = [{ pidNamespace: 'pid:[1]' }, { machine: 'other' }, { scope: '00000000' }];

/** The path is too long for a socket's address. */
function newFolder(): string {
  const parent = mkdtempSync(join(tmpdir(), 'raftdeck-liveness-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const dir = join(parent, 'x'.repeat(200));
  mkdirSync(dir);
  return dir;
}

it.each([ownOrigin(), { scope: pidScope() }, {}])('judges a pid with the origin %o', (origin) => {
  expect(checkPid({ ...origin, pid: process.pid })).toBe('running');
  expect(checkPid({ ...origin, pid: EXITED_PID })).toBe('exited');
});

it.each([...FOREIGN, { host: 'elsewhere', machine: undefined }])(
  'does not judge a pid whose origin differs in %o',
  async (difference) => {
    for (const pid of [process.pid, EXITED_PID]) {
      expect(await checkOwner({ ...ownOrigin(), ...difference, pid }, newFolder())).toBe('unknown');
    }
  },
);

describe.runIf(process.platform === 'linux')('a guard', () => {
  it.each([...FOREIGN, {}])('overrules a pid with the origin %o', async (origin) => {
    const dir = newFolder();
    const guard = holdGuard(dir);
    expect(await checkOwner({ ...origin, pid: EXITED_PID }, dir)).toBe('running');
    guard.dispose();
    expect(readdirSync(dir)).toEqual([]);
    leaveKilledGuard(dir);
    expect(await checkOwner({ ...origin, pid: process.pid }, dir)).toBe('exited');
  });

  it('counts as held while its process accepts no connections', async () => {
    const dir = newFolder();
    const guard = holdGuard(dir);
    // All of these connect in one tick, and exceed the backlog of 511.
    const results = await Promise.all(Array.from({ length: 600 }, () => probeGuard(dir)));
    guard.dispose();
    expect(new Set(results)).toEqual(new Set(['running']));
  });

  it('proves nothing between a network file system and the disk that it exports', async () => {
    let type = 0;
    // Loads fresh modules, because other tests share this process.
    vi.resetModules();
    vi.doMock('node:fs', () => ({ ...fs, statfsSync: () => ({ type }) }));
    const { probeGuard } = await import('./process-guard.ts');
    const { leaveKilledGuard } = await import('../testing/killed-guard.ts');
    vi.doUnmock('node:fs');
    vi.resetModules();
    const [EXT4, NFS] = [0xef53, 0x6969];
    const results: string[] = [];
    for (const holderSees of [EXT4, NFS]) {
      const dir = newFolder();
      type = holderSees;
      leaveKilledGuard(dir);
      for (type of [EXT4, NFS]) results.push(await probeGuard(dir));
    }
    expect(results).toEqual(['exited', 'unknown', 'unknown', 'exited']);
  });
});

it('recognizes its lasting scope on macOS after the network has changed the host name', async () => {
  let name = 'office';
  vi.resetModules();
  vi.doMock('node:os', () => ({ hostname: () => name }));
  vi.doMock('node:child_process', () => ({ execFileSync: () => 'laptop\n' }));
  const { isForeign, lastingPidScope, pidScope } = await import('./liveness.ts');
  vi.doUnmock('node:os');
  vi.doUnmock('node:child_process');
  vi.resetModules();
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => platform.mockRestore());
  const scopes = [lastingPidScope(), pidScope()];
  expect(scopes.map((scope) => isForeign({ scope }))).toEqual([false, false]);
  name = 'home';
  expect(scopes.map((scope) => isForeign({ scope }))).toEqual([false, true]);
});
