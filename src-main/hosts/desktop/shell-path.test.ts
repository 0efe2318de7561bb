// @module-tag integration
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { lacksShellPath, shellEnvironment } from './shell-path.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'raftdeck-shell-'));
});
afterEach(() => rm(home, { recursive: true, force: true }));

/** Returns the PATH from a real shell that has this profile script. */
async function pathWith(profile: string, timeoutMs?: number): Promise<string> {
  await writeFile(join(home, '.bash_profile'), profile);
  const env = { HOME: home, SHELL: '/bin/bash', PATH: '/usr/bin:/bin' };
  return (await shellEnvironment(env, timeoutMs)).PATH as string;
}

describe.skipIf(process.platform === 'win32')('the PATH of the user’s shell', () => {
  it('comes first, even if startup files print, prompt or start background jobs', async () => {
    const path = await pathWith(`echo "Good morning"; read -r answer
sleep 60 & echo $! > "$HOME/left"
export PATH="/opt/my tools/bin:/usr/bin"`);
    expect(path).toBe('/opt/my tools/bin:/usr/bin:/bin');
    process.kill(Number(await readFile(join(home, 'left'), 'utf8')));
  });

  it('falls back to the usual folders if the shell hangs, and the shell is killed', async () => {
    const path = await pathWith('echo $$ > "$HOME/pid"; while :; do sleep 1; done', 500);
    expect(path).toBe('/opt/homebrew/bin:/usr/local/bin:/usr/bin:/bin');
    const pid = Number(await readFile(join(home, 'pid'), 'utf8'));
    await expect.poll(() => isAlive(pid)).toBe(false);
  });

  it('is imported with kubectl and proxy variables, unless the app already has them', async () => {
    const profile = 'export KUBECONFIG=/a:/b=c AWS_PROFILE=shell https_proxy=p NODE_OPTIONS=x';
    await writeFile(join(home, '.bash_profile'), profile);
    const env = { HOME: home, SHELL: '/bin/bash', AWS_PROFILE: 'own' };
    const { PATH: _, ...added } = await shellEnvironment(env);
    expect(added).toMatchObject({ KUBECONFIG: '/a:/b=c', https_proxy: 'p' });
    expect([added.AWS_PROFILE, added.NODE_OPTIONS]).toEqual([undefined, undefined]);
  });

  it('falls back to the usual folders if the shell does not exist', async () => {
    const { PATH: path } = await shellEnvironment({
      SHELL: join(home, 'none'),
      PATH: '/usr/local/bin:/bin',
    });
    expect(path).toBe('/opt/homebrew/bin:/usr/local/bin:/bin');
  });
});

it('the shell environment is needed only on macOS, if the app was not started from a terminal', () => {
  expect(lacksShellPath('darwin', {})).toBe(true);
  expect(lacksShellPath('darwin', { SHLVL: '1' })).toBe(false);
  expect(lacksShellPath('linux', {})).toBe(false);
});

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
