import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';

let deniedPath = '';

// Loads a fresh module, because other tests share this process.
vi.resetModules();
vi.doMock('node:fs', () => ({
  ...fs,
  readFileSync(path: string, encoding: BufferEncoding) {
    if (path === deniedPath) throw Object.assign(new Error('denied'), { code: 'EACCES' });
    return fs.readFileSync(path, encoding);
  },
}));
const { startedWith } = await import('./process-stat.ts');
vi.doUnmock('node:fs');
vi.resetModules();

it.runIf(process.platform === 'linux')(
  'does not claim a process whose environment is unreadable',
  async () => {
    const child = spawn('cat', { detached: true, env: { ...process.env, OWNER: 'test' } });
    onTestFinished(() => void child.kill());
    child.stdin.write('ready');
    await once(child.stdout, 'data');
    expect(startedWith('OWNER=test', child.pid)).toEqual([child.pid]);
    deniedPath = `/proc/${child.pid}/environ`;
    expect(startedWith('OWNER=test', child.pid)).toEqual([]);
  },
);
