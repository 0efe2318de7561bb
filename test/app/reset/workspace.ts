import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { freeBasePort } from '#test/support/tools.ts';
import { raftdeck, tempDir } from '../raftdeck.ts';

/** Returns a folder with the seed keys.json, and functions that run commands there. */
export async function workspace() {
  const dir = await tempDir();
  await writeFile(join(dir, 'keys.json'), '{"/mode": "seeded"}');
  const start = (line: string, env = {}) =>
    raftdeck(line.split(' '), { RAFTDECK_DATA_DIR: join(dir, 'data'), ...env }, '', dir);
  const ok = async (line: string, env = {}) => {
    const exit = await start(line, env).exit;
    expect(exit.code, `${line}: ${exit.stderr}`).toBe(0);
    return exit;
  };
  const fails = async (line: string, message: string) => {
    const { code, stderr } = await start(line).exit;
    expect(stderr).toContain(message);
    expect(code).not.toBe(0);
    return stderr;
  };
  const mode = async (target = '--cluster shop') =>
    (await start(`keys get /mode ${target}`).exit).stdout.trim();
  const folder = join(dir, 'data', 'clusters', 'shop');
  return { dir, folder, port: await freeBasePort(12), start, ok, fails, mode };
}
