/** Processes and systems for the tests that inspect a server. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import type { StatOptions } from 'node:fs';
import { onTestFinished, vi } from 'vitest';

const isLinux = process.platform === 'linux';
const hasLsof = spawnSync('lsof', ['-v']).error === undefined;
/** The platforms whose way of inspection works here. */
export const PLATFORMS = [
  ...(isLinux ? ['linux' as const] : []),
  ...(hasLsof ? ['darwin' as const] : []),
];

/**
 * Imports a module that may not list folders, nor examine the files whose paths match `hidden`. Root may do both, so the
 * denial is injected.
 */
export async function importDenied<T>(load: () => Promise<T>, hidden = /./): Promise<T> {
  const deny = () => Promise.reject(Object.assign(new Error('denied'), { code: 'EACCES' }));
  // The modules are fresh, because other tests share this process.
  vi.resetModules();
  vi.doMock('node:fs/promises', async (original) => {
    const fs = await original<typeof import('node:fs/promises')>();
    const stat = (path: string, options?: StatOptions) =>
      hidden.test(path) ? deny() : fs.stat(path, options);
    return { ...fs, readdir: deny, stat };
  });
  const module = await load();
  vi.doUnmock('node:fs/promises');
  vi.resetModules();
  return module;
}

/** Starts a script in its own process group. The script prints a number once it is ready. */
export async function startScript(script: string, args: string[] = []) {
  const child = spawn('sh', ['-c', script, ...args], { detached: true });
  const pid = child.pid ?? Number.NaN;
  onTestFinished(() => void process.kill(-pid, 'SIGKILL'));
  return { pid, printed: Number(await once(child.stdout, 'data')) };
}
