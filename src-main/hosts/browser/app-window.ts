/** Opens the app in a Chromium-based browser with `--app`, which gives a window without tabs or an address bar. */
import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { homedir } from 'node:os';
import { posix, win32 } from 'node:path';
import { succeeds } from '#base/or-else.ts';
import { openUrl } from './open-url.ts';

/** A browser that cannot show a window (as root, or without a display) exits with an error within this time. */
const FAILS_WITHIN_MS = 3_000;

interface Browser {
  commands: readonly string[];
  flatpak: string;
  /** The name in macOS's Applications folder. */
  mac: string;
  /** The path below Program Files. */
  windows: string;
}

const BROWSERS: readonly Browser[] = [
  {
    commands: ['google-chrome', 'google-chrome-stable'],
    flatpak: 'com.google.Chrome',
    mac: 'Google Chrome',
    windows: 'Google\\Chrome\\Application\\chrome.exe',
  },
  {
    commands: ['microsoft-edge', 'microsoft-edge-stable'],
    flatpak: 'com.microsoft.Edge',
    mac: 'Microsoft Edge',
    windows: 'Microsoft\\Edge\\Application\\msedge.exe',
  },
  {
    commands: ['brave-browser', 'brave'],
    flatpak: 'com.brave.Browser',
    mac: 'Brave Browser',
    windows: 'BraveSoftware\\Brave-Browser\\Application\\brave.exe',
  },
  {
    commands: ['chromium', 'chromium-browser'],
    flatpak: 'org.chromium.Chromium',
    mac: 'Chromium',
    windows: 'Chromium\\Application\\chrome.exe',
  },
];

/** Returns the usual install paths of these browsers, in order of preference. */
export function browserPaths(
  platform: NodeJS.Platform,
  env: NodeJS.ProcessEnv,
  home: string,
): string[] {
  if (platform === 'win32') {
    const folders = [env.ProgramFiles, env['ProgramFiles(x86)'], env.LOCALAPPDATA];
    return BROWSERS.flatMap(({ windows }) =>
      folders.flatMap((folder) => (folder ? [win32.join(folder, windows)] : [])),
    );
  }
  const { join } = posix;
  if (platform === 'darwin') {
    const folders = ['/Applications', join(home, 'Applications')];
    return BROWSERS.flatMap(({ mac }) =>
      folders.map((folder) => join(folder, `${mac}.app/Contents/MacOS/${mac}`)),
    );
  }
  const onPath = (env.PATH ?? '').split(':').filter((folder) => folder !== '');
  const flatpaks = ['/var/lib/flatpak', join(home, '.local/share/flatpak')];
  return BROWSERS.flatMap(({ commands, flatpak }) => [
    ...commands.flatMap((command) => onPath.map((folder) => join(folder, command))),
    ...flatpaks.map((folder) => join(folder, 'exports/bin', flatpak)),
  ]);
}

/** Opens the URL in an app window, or in a tab if no such browser is installed. */
export async function openAppWindow(url: string): Promise<void> {
  const browser = browserPaths(process.platform, process.env, homedir()).find(isProgram);
  if (browser !== undefined && (await showsWindow(browser, url))) return;
  openUrl(url);
}

function isProgram(path: string): boolean {
  return succeeds(() => accessSync(path, constants.X_OK));
}

/** If the browser is already running, the new process hands the URL over and exits with 0. */
function showsWindow(browser: string, url: string): Promise<boolean> {
  const child = spawn(browser, [`--app=${url}`], { stdio: 'ignore', detached: true });
  child.unref();
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(true), FAILS_WITHIN_MS);
    const finish = (isShown: boolean) => {
      clearTimeout(timer);
      resolve(isShown);
    };
    child.once('error', () => finish(false));
    child.once('exit', (code) => finish(code === 0));
  });
}
