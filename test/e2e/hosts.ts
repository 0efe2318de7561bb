import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import {
  _electron,
  type Browser,
  chromium,
  type ElectronApplication,
  type Page,
} from '@playwright/test';
import { appEnv, RAFTDECK, ROOT } from '../support/cluster.ts';
import { has, programPath } from '../support/programs/find.ts';

const STAND_IN = join(ROOT, 'test', 'electron', 'electron');

/** Returns Electron's executable if it is installed, otherwise the stand-in. Never downloads Electron. */
export function electronBinary(): string {
  const root = dirname(createRequire(import.meta.url).resolve('electron/package.json'));
  const pathFile = join(root, 'path.txt');
  const binary = existsSync(pathFile) ? join(root, 'dist', readFileSync(pathFile, 'utf8')) : '';
  return binary !== '' && existsSync(binary) ? binary : STAND_IN;
}

/** Returns whether this machine can show the app in a project's host. */
export function canLaunch(project: string): boolean {
  return has('chromium') || (project.startsWith('electron') && electronBinary() !== STAND_IN);
}

/** Playwright calls it once, before all tests. */
export default function buildStandIn(): void {
  if (electronBinary() !== STAND_IN) return;
  const vite = join(ROOT, 'node_modules', 'vite', 'bin', 'vite.js');
  const args = [vite, 'build', '-c', 'test/electron/vite.config.ts', '-l', 'error'];
  execFileSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' });
}

export interface RunningApp {
  page: Page;
  /** Set if the app runs in Electron. */
  electron?: ElectronApplication;
  close(): Promise<void>;
}

const VIEWPORT = { width: 1280, height: 800 };

export const CHROMIUM_ARGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
  '--disable-quic',
  // Each frame and request then passes through fewer processes.
  '--in-process-gpu',
  '--enable-features=NetworkServiceInProcess2',
];

/** Simulates a visibility change, because headless Chromium never hides a page. */
export async function hide(page: Page, hidden: boolean): Promise<void> {
  await page.evaluate(`
    Object.defineProperty(document, 'hidden', { value: ${hidden}, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));`);
}

/** Starts the app on a data folder in the host that the project names, and opens its window. */
export async function launchApp(
  project: string,
  dataDir: string,
  variables: NodeJS.ProcessEnv = {},
): Promise<RunningApp> {
  return project.startsWith('electron')
    ? launchElectron(dataDir, variables)
    : openInBrowser(await serve(dataDir, RAFTDECK, variables));
}

const windows = new WeakMap<Page, ElectronApplication>();

/** Returns the Electron app that shows a page, or undefined for a browser page. */
export const electronOf = (page: Page): ElectronApplication | undefined => windows.get(page);

async function launchElectron(dataDir: string, variables: NodeJS.ProcessEnv): Promise<RunningApp> {
  const electron = await _electron.launch({
    executablePath: electronBinary(),
    args: [ROOT, '--no-sandbox'],
    cwd: ROOT,
    env: { ...appEnv(), ...variables, RAFTDECK_DATA_DIR: dataDir } as Record<string, string>,
  });
  let said = '';
  electron.process().stderr?.on('data', (chunk: Buffer) => {
    said += chunk.toString();
  });
  const page = await electron.firstWindow();
  windows.set(page, electron);
  await page.setViewportSize(VIEWPORT);
  return {
    page,
    electron,
    async close() {
      await electron.close();
      // The app may swallow the error about an API that the stand-in lacks.
      if (said.includes('test/electron ')) throw new Error(said);
    },
  };
}

export interface Served {
  url: string;
  process: ChildProcess;
  stop(): Promise<number | null>;
}

/** Runs `raftdeck serve` and waits for the URL it prints. `command` may be that of another build. */
export async function serve(
  dataDir: string,
  command = RAFTDECK,
  variables: NodeJS.ProcessEnv = {},
): Promise<Served> {
  const child = spawn(process.execPath, [command, 'serve', '--no-open', '--data-dir', dataDir], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...appEnv(), ...variables },
  });
  let said = '';
  child.stderr.on('data', (chunk: Buffer) => {
    said += chunk.toString();
  });
  const url = await new Promise<string>((resolve, reject) => {
    createInterface({ input: child.stdout }).on('line', (line) => {
      const found = /https?:\/\/127\.0\.0\.1:\d+\S*/.exec(line)?.[0];
      if (found !== undefined) resolve(found);
    });
    child.once('exit', (code) => reject(new Error(`raftdeck serve ended with ${code}: ${said}`)));
  });
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  return {
    url,
    process: child,
    stop() {
      child.kill('SIGTERM');
      return exited;
    },
  };
}

/** One browser for all tests of a worker. */
let browser: Browser | undefined;

export async function openChromium(): Promise<Browser> {
  if (browser?.isConnected() === true) return browser;
  const executablePath = programPath('chromium');
  browser = await chromium.launch({ executablePath, args: CHROMIUM_ARGS });
  return browser;
}

export async function closeChromium(): Promise<void> {
  await browser?.close();
}

/** Opens the app's page in a new browser profile. */
export async function openInBrowser(served: Served): Promise<RunningApp> {
  const context = await (await openChromium()).newContext({
    viewport: VIEWPORT,
    // Animations take a tenth of the test time. The Electron tests keep them.
    reducedMotion: 'reduce',
    // A headed browser lets a page write to the clipboard on a user action.
    permissions: ['clipboard-write'],
  });
  const page = await context.newPage();
  await page.goto(served.url);
  return {
    page,
    async close() {
      await context.close();
      await served.stop();
    },
  };
}
