/** `raftdeck app` with the built desktop app in the Electron stand-in. */
import { execFile } from 'node:child_process';
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { until } from '#base/testing/wait.ts';
import { NO_WINDOW, type NoWindow, noWindowText } from '#hosts/cli/window/no-window.ts';
import { APP_URL } from '#hosts/security/window-policy.ts';
import { createApp } from '#services/app/app.ts';
import { inFull } from '#test/support/full.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { ROOT } from '#test/support/tools.ts';
import { nodePids } from '../raftdeck.ts';
import { Checkout, type Launch } from './checkout.ts';

const run = promisify(execFile);
const MAIN = 'dist/main/app/window.js';
const PRELOAD = 'dist/main/app/preload.cjs';
const PAGE = 'dist/renderer/index.html';
/** Long enough for a busy machine. Each failure below must be detected without it. */
const NO_TIMEOUT = { RAFTDECK_START_TIMEOUT: '600' };

async function withStandIn(options?: { startsClusters: boolean }): Promise<Checkout> {
  const checkout = await Checkout.create(options);
  Object.assign(checkout.env, NO_TIMEOUT, {
    ELECTRON_OVERRIDE_DIST_PATH: join(ROOT, 'test', 'electron'),
    CHROMIUM_PATH: programPath('chromium'),
  });
  return checkout;
}

const open = (checkout: Checkout): Launch => checkout.launch(['--no-sandbox']);

/** Runs code in the main process before the app. */
function inject(checkout: Checkout, code: string): void {
  renameSync(join(checkout.root, MAIN), join(checkout.root, 'dist/main/app/original.js'));
  const imports = "import { app, BrowserWindow, session } from 'electron';";
  checkout.write(MAIN, `${imports}\n${code}\nawait import('./original.js');`);
}

/** Gives the window a page that makes no call, and runs code with `window` once that has loaded. */
function onIdlePage(checkout: Checkout, code: string): void {
  checkout.write(PAGE, '<title>Raftdeck</title>');
  inject(
    checkout,
    `const poll = setInterval(() => {
      const [window] = BrowserWindow.getAllWindows();
      if (!window?.webContents.getURL().startsWith('app:')) return;
      clearInterval(poll);
      ${code};
    }, 20);`,
  );
}

const FAILURES: [title: string, damage: (checkout: Checkout) => void, expected: NoWindow][] = [
  [
    'the main script does not load',
    (checkout) => checkout.write(MAIN, "import { missing } from 'node:fs';"),
    NO_WINDOW.main(
      "SyntaxError: The requested module 'node:fs' does not provide an export named 'missing'",
    ),
  ],
  [
    'the main process throws later',
    (checkout) => onIdlePage(checkout, "throw new Error('no tray')"),
    NO_WINDOW.main('no tray'),
  ],
  [
    'the page cannot be loaded',
    (checkout) =>
      inject(
        checkout,
        `app.whenReady().then(() => {
          const { webRequest } = session.defaultSession;
          webRequest.onBeforeRequest((_, decide) => decide({ cancel: true }));
          webRequest.onBeforeRequest = () => {};
        });`,
      ),
    NO_WINDOW.page(`ERR_BLOCKED_BY_CLIENT for ${APP_URL}`),
  ],
  [
    "the page's script throws",
    (checkout) => {
      checkout.write(PAGE, '<title>Raftdeck</title><script type="module" src="a.js"></script>');
      checkout.write('dist/renderer/a.js', 'missing();');
    },
    NO_WINDOW.page('Uncaught ReferenceError: missing is not defined'),
  ],
  [
    'the renderer crashes',
    (checkout) => onIdlePage(checkout, 'window.webContents.forcefullyCrashRenderer()'),
    NO_WINDOW.renderer('crashed, code 5'),
  ],
];

describe.runIf(process.platform === 'linux' && has('chromium'))('the window', inFull, () => {
  beforeAll(async () => {
    const vite = join(ROOT, 'node_modules', 'vite', 'bin', 'vite.js');
    const args = [vite, 'build', '-c', 'test/electron/vite.config.ts', '-l', 'error'];
    await run(process.execPath, args, { cwd: ROOT });
  });

  it('waits for a command, starts, is only raised by a second start, and quits on Ctrl-C', async () => {
    const checkout = await withStandIn();
    const { dataDir } = checkout;
    const command = await createApp({ dataDir, hostKind: 'cli', logger: silentLogger });
    onTestFinished(() => command.close());
    const first = open(checkout);
    await until('the app waits', () => first.stderr().includes(`Waiting: ${dataDir} is in use`));
    await command.close();
    await checkout.started(first);
    const second = open(checkout);
    expect(await second.exit).toBe(0);
    expect(second.stderr()).toContain('Raftdeck is already open.\n');
    // This start cannot open a window of its own.
    const third = checkout.launch([], { ELECTRON_OVERRIDE_DIST_PATH: dataDir });
    expect([await third.exit, third.stderr()]).toEqual([0, 'Raftdeck is already open.\n']);
    expect(await first.interrupt()).toBe(0);
    expect(checkout.opened).toEqual([]);
    expect(checkout.log).not.toContain('test/electron ');
  });

  it.each(FAILURES)('gives way to the browser if %s', async (_title, damage, expected) => {
    const checkout = await withStandIn();
    damage(checkout);
    expect(await open(checkout).fallsBack()).toContain(noWindowText(expected, checkout.logPath));
  });

  it('leaves the data folder and a working cluster to the browser if the preload script throws', async () => {
    const checkout = await withStandIn({ startsClusters: true });
    const preload = readFileSync(join(checkout.root, PRELOAD), 'utf8');
    checkout.write(PRELOAD, `require('node:fs');\n${preload}`);
    const launch = open(checkout);
    const expected = NO_WINDOW.preload('module not found: node:fs');
    expect(await launch.fallsBack()).toContain(noWindowText(expected, checkout.logPath));
    const put = () => checkout.launch(['keys', 'put', '--cluster', 'dev', '/a', 'b']).exit;
    await until('three nodes run', async () => (await nodePids(checkout.dataDir)).length === 3);
    await until('the cluster accepts a write', async () => (await put()) === 0);
    expect(await launch.interrupt()).toBe(0);
    expect(await nodePids(checkout.dataDir)).toEqual([]);
  });

  it('prints only the error if the data folder is in use', async () => {
    const checkout = await withStandIn();
    const { dataDir } = checkout;
    const holder = await createApp({ dataDir, hostKind: 'browser', logger: silentLogger });
    onTestFinished(() => holder.close());
    const launch = open(checkout);
    expect(await launch.exit).toBe(1);
    expect(launch.stderr()).toContain(`raftdeck: ${dataDir} is already in use by process`);
    expect(launch.stderr()).not.toContain('No Electron window');
  });

  it('shows a missing page in an error box if there is no launcher', async () => {
    const checkout = await withStandIn();
    rmSync(join(checkout.root, PAGE));
    const direct = checkout.run([join(ROOT, 'test/electron/electron'), '.', '--no-sandbox']);
    await direct.exit;
    expect(direct.stderr()).toContain(`\nstatus 404 for ${APP_URL}\n`);
  });

  it.each(['window.close()', 'app.quit()'])('opens nothing after an early %s', async (code) => {
    const checkout = await withStandIn();
    onIdlePage(checkout, code);
    expect(await open(checkout).exit).toBe(0);
    expect(checkout.log).not.toContain('"started"');
    expect(checkout.opened).toEqual([]);
  });

  it("passes the workflow's check of a first start", async () => {
    const checkout = await withStandIn({ startsClusters: true });
    const script = join(ROOT, 'test', 'packages', 'first-start.ts');
    const check = checkout.run([process.execPath, script, 'node bin/raftdeck --no-sandbox']);
    expect(await check.exit, check.stderr()).toBe(0);
    expect(await nodePids(checkout.dataDir)).toEqual([]);
  });
});
