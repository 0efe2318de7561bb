import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { browserPaths, openAppWindow } from './app-window.ts';

describe('the browser for an app window', () => {
  it('is searched for in the install locations of each platform', () => {
    const linux = browserPaths('linux', { PATH: '/usr/bin:/snap/bin' }, '/home/me');
    expect(linux[0]).toBe('/usr/bin/google-chrome');
    expect(linux).toContain('/snap/bin/chromium');
    expect(linux).toContain('/home/me/.local/share/flatpak/exports/bin/com.brave.Browser');
    const mac = browserPaths('darwin', {}, '/Users/me');
    expect(mac).toContain('/Applications/Google Chrome.app/Contents/MacOS/Google Chrome');
    expect(mac).toContain('/Users/me/Applications/Chromium.app/Contents/MacOS/Chromium');
    const env = {
      ProgramFiles: 'C:\\Program Files',
      LOCALAPPDATA: 'C:\\Users\\me\\AppData\\Local',
    };
    const windows = browserPaths('win32', env, 'C:\\Users\\me');
    expect(windows).toContain('C:\\Program Files\\Microsoft\\Edge\\Application\\msedge.exe');
    expect(windows).toContain(`${env.LOCALAPPDATA}\\Google\\Chrome\\Application\\chrome.exe`);
  });

  it.runIf(process.platform === 'linux')(
    'falls back to a tab if it cannot open a window',
    async () => {
      const dir = await mkdtemp(join(tmpdir(), 'raftdeck-browser-'));
      onTestFinished(() => rm(dir, { recursive: true }));
      const program = (name: string, exitCode: number) =>
        writeFile(
          join(dir, name),
          `#!/bin/sh\necho "${name} $1" >> '${dir}/opened'\nexit ${exitCode}\n`,
          {
            mode: 0o755,
          },
        );
      vi.stubEnv('PATH', dir);
      onTestFinished(() => void vi.unstubAllEnvs());
      const opened = () => readFile(join(dir, 'opened'), 'utf8');
      await program('xdg-open', 0);
      await program('google-chrome', 0);
      await openAppWindow('http://127.0.0.1:1/');
      expect(await opened()).toBe('google-chrome --app=http://127.0.0.1:1/\n');
      await program('google-chrome', 1);
      await openAppWindow('http://127.0.0.1:2/');
      await expect
        .poll(opened)
        .toMatch(/google-chrome \S+:2\/\nxdg-open http:\/\/127.0.0.1:2\/\n$/);
    },
  );
});
