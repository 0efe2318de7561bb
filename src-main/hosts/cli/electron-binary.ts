import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { hasDisplay } from './display.ts';
import type { Output } from './output/output.ts';

/** Enough for about 110 MB over a slow connection. Without a network, only the probe's timeout applies. */
const FETCH_TIMEOUT_MS = 5 * 60_000;
const PROBE_TIMEOUT_MS = 4_000;
const DEFAULT_MIRROR = 'https://github.com/electron/electron/releases/download/';

export type ElectronBinary = { path: string } | { missing: string };

/** Returns why this machine cannot open a window even with Electron installed, or null if it can. */
export function whyNoWindow(
  platform: NodeJS.Platform,
  env: NodeJS.ProcessEnv,
  isRoot: boolean,
): string | null {
  if (!hasDisplay(platform, env)) return 'there is no display';
  // Chromium does not run as root with its sandbox, and Raftdeck keeps the sandbox enabled.
  if (platform === 'linux' && isRoot) return 'Electron does not run as root with its sandbox on';
  return null;
}

/** Finds Electron's binary, and downloads it on first use as Electron's own package does. */
export async function findElectron(
  env: NodeJS.ProcessEnv,
  output: Output,
): Promise<ElectronBinary> {
  // In an installed Raftdeck, the command line already runs in Electron.
  if (process.versions.electron !== undefined) return { path: process.execPath };
  const packageDir = electronPackageDir();
  if (packageDir === null) return { missing: 'the electron package is not installed' };
  const present = installedBinary(packageDir, env);
  if (present !== null) return { path: present };
  const unreachable = await whyUnreachable(env);
  if (unreachable !== null) return { missing: `Electron cannot be downloaded (${unreachable})` };
  output.err('Downloading Electron (first run only)…\n');
  const failure = await fetchBinary(packageDir, env);
  if (failure !== null) return { missing: `Electron could not be downloaded (${failure})` };
  const fetched = installedBinary(packageDir, env);
  return fetched === null
    ? { missing: 'Electron was downloaded, but its binary is missing' }
    : { path: fetched };
}

function electronPackageDir(): string | null {
  try {
    return dirname(createRequire(import.meta.url).resolve('electron/package.json'));
  } catch {
    return null;
  }
}

/** Locates the binary as electron/index.js does, but without its blocking download. */
export function installedBinary(packageDir: string, env: NodeJS.ProcessEnv): string | null {
  try {
    const name = readFileSync(join(packageDir, 'path.txt'), 'utf8');
    const folder = env.ELECTRON_OVERRIDE_DIST_PATH || join(packageDir, 'dist');
    const path = join(folder, name);
    return existsSync(path) ? path : null;
  } catch {
    return null;
  }
}

/** Probes the download server first, because a firewall that drops packets would stall the download for minutes. */
async function whyUnreachable(env: NodeJS.ProcessEnv): Promise<string | null> {
  const usesProxy = [env.HTTPS_PROXY, env.https_proxy, env.ALL_PROXY, env.all_proxy].some(Boolean);
  // Node's fetch ignores proxies, but Electron's downloader uses them.
  if (usesProxy) return null;
  const mirror = env.ELECTRON_MIRROR || env.npm_config_electron_mirror || DEFAULT_MIRROR;
  try {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    await fetch(new URL(mirror).origin, { method: 'HEAD', redirect: 'manual', signal });
    return null;
  } catch {
    return `${mirror} does not respond`;
  }
}

/** Runs electron/install.js. Resolves with the reason for a failure, or null. */
function fetchBinary(packageDir: string, env: NodeJS.ProcessEnv): Promise<string | null> {
  return new Promise((resolve) => {
    const child: ChildProcess = spawn(process.execPath, [join(packageDir, 'install.js')], {
      env,
      // Hides the installer's stack traces on failure.
      stdio: ['ignore', 'ignore', 'ignore'],
      windowsHide: true,
    });
    const timer = setTimeout(() => child.kill('SIGKILL'), FETCH_TIMEOUT_MS);
    const finish = (failure: string | null) => {
      clearTimeout(timer);
      resolve(failure);
    };
    child.once('error', (error) => finish(error.message));
    child.once('exit', (code, signal) => {
      if (code === 0) finish(null);
      else
        finish(
          signal === null ? `its installer exited with code ${code}` : 'the download timed out',
        );
    });
  });
}
