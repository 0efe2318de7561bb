import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { packageRoot } from '#services/app/package-root.ts';
import { startApp } from './launch.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raftdeck-launch-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

/** Writes a stub for the Electron executable, which is not always installed. */
async function executable(script: string): Promise<string> {
  const path = join(dir, 'electron');
  await writeFile(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return path;
}

describe.skipIf(process.platform === 'win32')('startApp', () => {
  it('runs the package with the data folder, and returns its exit code', async () => {
    const electronPath = await executable(`echo "$1 $RAFTDECK_DATA_DIR" > "${dir}/seen"; exit 3`);
    expect(await startApp({ electronPath, dataDir: '/some/data' })).toBe(3);
    expect(await readFile(join(dir, 'seen'), 'utf8')).toBe(`${packageRoot()} /some/data\n`);
  });

  it('passes a Node.js that runs without a PATH', async () => {
    const electronPath = await executable('env -i "$RAFTDECK_LAUNCHER_NODE" -e "process.exit(7)"');
    expect(await startApp({ electronPath, dataDir: '/some/data' })).toBe(7);
  });

  it('returns 130 after a signal, and 1 for a missing executable', async () => {
    const electronPath = await executable('kill -KILL $$');
    expect(await startApp({ electronPath, dataDir: '/some/data' })).toBe(130);
    expect(await startApp({ electronPath: join(dir, 'none'), dataDir: '/some/data' })).toBe(1);
  });

  it('leaves no signal handler behind', async () => {
    const count = () => process.listenerCount('SIGINT') + process.listenerCount('SIGTERM');
    const before = count();
    await startApp({ electronPath: await executable('exit 0'), dataDir: '/some/data' });
    expect(count()).toBe(before);
  });
});
