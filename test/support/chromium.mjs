// Finds Chromium for the e2e tests. Prefers the headless shell, which opens a page in half the time.
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { toolPath } from './commands.mjs';

export const HEADLESS = 'chromium-headless-shell';
const NAMES = [HEADLESS, 'chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const DOWNLOAD_TIMEOUT_MS = 180_000;

function executable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export function onPath(name) {
  const file = process.platform === 'win32' ? `${name}.exe` : name;
  const dirs = (process.env.PATH ?? '').split(delimiter).filter((dir) => dir !== '');
  return dirs.map((dir) => join(dir, file)).find(executable);
}

async function playwrights() {
  const { chromium } = await import('@playwright/test');
  const path = chromium.executablePath();
  return path !== '' && existsSync(path) ? path : undefined;
}

/** Returns the path of an installed Chromium, or undefined. */
export async function findChromium() {
  const named = process.env.CHROMIUM_PATH;
  if (named !== undefined && named !== '') {
    if (executable(named)) return named;
    throw new Error(`CHROMIUM_PATH is ${named}, which is no executable file`);
  }
  for (const name of NAMES) {
    const path = onPath(name);
    if (path !== undefined) return path;
  }
  return playwrights();
}

/** Finds or downloads Chromium. On failure, the error lists what was tried. */
export async function ensureChromium() {
  const found = await findChromium();
  if (found !== undefined) return found;
  console.log('No Chromium is installed: trying Playwright’s download.');
  spawnSync(process.execPath, [toolPath('playwright'), 'install', 'chromium'], {
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: DOWNLOAD_TIMEOUT_MS,
  });
  const downloaded = await playwrights();
  if (downloaded !== undefined) return downloaded;
  throw new Error(
    'The e2e tests need a Chromium and none could be had: none on PATH, apt-get is missing, failed, or this is not ' +
      'root, and Playwright’s download failed. Install one, or set CHROMIUM_PATH.',
  );
}
