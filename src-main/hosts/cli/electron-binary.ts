import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { isFile } from '#base/fs/entries.ts';
import { orElse } from '#base/or-else.ts';
import { hasDisplay } from './display.ts';
import type { DownloadOptions } from './window/download.ts';
import { NO_WINDOW, type NoWindow } from './window/no-window.ts';

/** The executable in Electron's archive, where it is not named "electron". */
const EXECUTABLES: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'Electron.app/Contents/MacOS/Electron',
  win32: 'electron.exe',
};

/** Returns why this machine cannot open a window even with Electron installed, or null if it can. */
export function whyNoWindow(
  platform: NodeJS.Platform,
  env: NodeJS.ProcessEnv,
  { isRoot, usesSandbox }: { isRoot: boolean; usesSandbox: boolean },
): NoWindow | null {
  if (!hasDisplay(platform, env)) return NO_WINDOW.noDisplay();
  if (platform === 'linux' && isRoot && usesSandbox) return NO_WINDOW.root();
  return null;
}

/** Returns the path of Electron's binary, which it downloads on first use as Electron's own package does. */
export async function findElectron(options: DownloadOptions): Promise<string | NoWindow> {
  // In an installed Raftdeck, the command line already runs in Electron.
  if (process.versions.electron !== undefined) return process.execPath;
  const { env } = options;
  const packageDir = electronPackageDir();
  const present = installedBinary(packageDir, env);
  if (present !== null) return present;
  const override = env.ELECTRON_OVERRIDE_DIST_PATH;
  if (override) return NO_WINDOW.notInOverride(override);
  if (packageDir === null) return NO_WINDOW.notInstalled();
  const { downloadElectron } = await import('./window/download.ts');
  return (
    (await downloadElectron(packageDir, options)) ??
    installedBinary(packageDir, env) ??
    NO_WINDOW.downloadFailed('its archive has no executable')
  );
}

function electronPackageDir(): string | null {
  return orElse(
    () => dirname(createRequire(import.meta.url).resolve('electron/package.json')),
    null,
  );
}

/** Locates the binary as electron/index.js does, but without its blocking download. */
export function installedBinary(packageDir: string | null, env: NodeJS.ProcessEnv): string | null {
  const recorded = packageDir === null ? undefined : recordedName(packageDir);
  const override = env.ELECTRON_OVERRIDE_DIST_PATH;
  if (override) {
    const names = [recorded, EXECUTABLES[process.platform], 'electron'];
    return names.flatMap((name) => (name ? resolve(override, name) : [])).find(isFile) ?? null;
  }
  if (packageDir === null || recorded === undefined) return null;
  const path = join(packageDir, 'dist', recorded);
  return isFile(path) ? path : null;
}

/** The installer writes path.txt last, so a binary without it may be incomplete. */
function recordedName(packageDir: string): string | undefined {
  return orElse(() => readFileSync(join(packageDir, 'path.txt'), 'utf8'), undefined);
}
