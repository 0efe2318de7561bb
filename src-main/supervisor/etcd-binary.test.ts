import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findEtcd, inspectEtcd } from './etcd-binary.ts';

let dir = '';
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'engine-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

async function script(folder: string, output: string, mode = 0o755): Promise<string> {
  const path = join(dir, folder, 'etcd');
  await mkdir(join(dir, folder), { recursive: true });
  await writeFile(path, `#!/bin/sh\n${output}\n`);
  await chmod(path, mode);
  return path;
}

describe.skipIf(process.platform === 'win32')('an installed etcd binary', () => {
  it('is the first executable etcd on PATH', async () => {
    await script('plain', 'true', 0o644);
    const second = await script('second', 'true');
    await script('third', 'true');
    const PATH = ['.', '', join(dir, 'none'), join(dir, 'plain'), join(dir, 'second')];
    expect(await findEtcd({ PATH: [...PATH, join(dir, 'third')].join(delimiter) })).toBe(second);
    expect(await findEtcd({ PATH: join(dir, 'plain') })).toBeNull();
    expect(await findEtcd({})).toBeNull();
  });

  it('reports its version', async () => {
    const path = await script('a', 'echo "etcd Version: 3.6.1\nGit SHA: abc"');
    expect(await inspectEtcd(path)).toEqual({ path, version: '3.6.1' });
  });

  it.each([
    ['another program', 'echo "GNU tar 1.35"', 'is not etcd'],
    ['one that is too old', 'echo "etcd Version: 3.3.25"', 'is etcd 3.3.25; 3.4 or newer'],
    ['one that does not know the question', 'exit 3', 'is not etcd'],
  ])('is rejected if it is %s', async (_, output, message) => {
    const path = await script('a', output);
    await expect(inspectEtcd(path)).rejects.toMatchObject({
      code: 'EngineUnusable',
      message: expect.stringContaining(message),
    });
  });

  it('is rejected if its path is missing or relative', async () => {
    const code = 'EngineUnusable';
    await expect(inspectEtcd(join(dir, 'none'))).rejects.toMatchObject({ code });
    await expect(inspectEtcd('etcd')).rejects.toMatchObject({ code });
  });
});
