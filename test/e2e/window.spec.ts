/** Tests the features that only the Electron window has. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { ElectronApplication, Page } from '@playwright/test';
import type { Menu, MenuItem } from 'electron';
import { connectToApp } from '#hosts/control/client.ts';
import { appEnv, ROOT } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { addRemote, expect, goTo, healthy, ownApp, test } from './fixtures.ts';
import { electronBinary, type RunningApp } from './hosts.ts';

interface StandIn {
  electronStandIn: { shown: { trays: Map<object, Menu>; popup: Menu | null } };
}

/** Clicks an item wherever it is in the menu, as a user would. */
const clickMenu = (electron: ElectronApplication, label: string) =>
  electron.evaluate(({ Menu }, wanted) => {
    const below = (item: MenuItem): MenuItem[] => [
      item,
      ...(item.submenu?.items ?? []).flatMap(below),
    ];
    const items = Menu.getApplicationMenu()?.items.flatMap(below);
    items?.find((item) => item.label === wanted)?.click();
  }, label);

/** Returns the desktop state that Electron's API does not expose. */
const shownBy = (electron: ElectronApplication) =>
  electron.evaluateHandle(() => (globalThis as unknown as StandIn).electronStandIn.shown);

async function useMenus(electron: ElectronApplication, page: Page): Promise<void> {
  await clickMenu(electron, 'Settings…');
  await expect(page.getByTestId('settings')).toBeVisible();
  await page.keyboard.press('Escape');
}

/** The test grants no permissions, so only the app decides what the renderer may do. */
async function copyAndPaste(page: Page): Promise<void> {
  await goTo(page, 'overview');
  await page.getByTestId('node-n1').getByRole('button', { name: /^Copy/ }).click();
  await goTo(page, 'keys');
  await page.keyboard.press('ControlOrMeta+f');
  await expect(page.getByTestId('keys-search')).toBeFocused();
  await page.keyboard.press('ControlOrMeta+v');
  await expect(page.getByTestId('keys-search')).toHaveValue(/127\.0\.0\.1:\d+/);
  await goTo(page, 'overview');
}

/** The context bridge cannot clone a proxy, which is why the renderer copies each frame. */
async function sendProxy(page: Page): Promise<void> {
  const send = (input: string) =>
    page.evaluate(`raftdeck.send({ t: 'call', id: 2 ** 30, name: 'app.info', input: ${input} })`);
  await send('{}');
  await expect(send('new Proxy({}, {})')).rejects.toThrow('could not be cloned');
}

async function followLinks(electron: ElectronApplication, page: Page): Promise<void> {
  const opened = await electron.evaluateHandle(({ shell }) => {
    const urls: string[] = [];
    shell.openExternal = async (url) => void urls.push(url);
    return urls;
  });
  const before = page.url();
  await page.evaluate(`
    open('https://etcd.io/docs/');
    open('https://evil.example/');
    location.href = 'https://etcd.io/';
  `);
  await expect.poll(() => opened.jsonValue()).toEqual(['https://etcd.io/docs/']);
  expect(page.url()).toBe(before);
}

/** The main process reads its platform when the manual opens, so Linux can show what the other systems do. */
async function openManualInBrowser(electron: ElectronApplication): Promise<void> {
  const opened = await electron.evaluateHandle(({ shell }) => {
    const state = { paths: [] as string[], platform: process.platform };
    shell.openPath = async (path) => {
      state.paths.push(path);
      return '';
    };
    if (process.platform === 'linux')
      Object.defineProperty(process, 'platform', { value: 'darwin' });
    return state;
  });
  await clickMenu(electron, 'Raftdeck manual');
  const paths = await opened.evaluate(({ paths, platform }) => {
    Object.defineProperty(process, 'platform', { value: platform });
    return paths;
  });
  expect(paths.map((path) => readFileSync(path, 'utf8'))).toEqual([
    expect.stringContaining('The Raftdeck manual'),
  ]);
}

async function openManualWindow(electron: ElectronApplication, page: Page): Promise<void> {
  const countWindows = () =>
    electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().length);
  const opened = await electron.evaluateHandle(({ shell }) => {
    const urls: string[] = [];
    shell.openExternal = async (url) => void urls.push(url);
    return urls;
  });
  await clickMenu(electron, 'About Raftdeck');
  const opening = electron.waitForEvent('window');
  await page.getByTestId('about-manual').click();
  const manual = await opening;
  await expect(manual).toHaveTitle('The Raftdeck manual');
  expect(await manual.evaluate("'raftdeck' in window")).toBe(false);
  await manual.getByRole('link', { name: 'Contents', exact: true }).click();
  await expect(manual).toHaveURL(/#.*README/);
  await manual.evaluate(`document.querySelector('a[href^="https://etcd.io"]').click()`);
  await expect.poll(() => opened.jsonValue()).toEqual([expect.stringContaining('etcd.io')]);
  await manual.keyboard.press('Control+=');
  const zoomLevels = () =>
    electron.evaluate(({ BrowserWindow }) =>
      BrowserWindow.getAllWindows().map(({ webContents }) => webContents.zoomLevel),
    );
  await expect.poll(async () => Math.max(...(await zoomLevels()))).toBeGreaterThan(0);
  await manual.keyboard.press('Control+0');
  await clickMenu(electron, 'Raftdeck manual');
  expect(await countWindows()).toBe(2);
  await electron.evaluate(({ BrowserWindow }) =>
    BrowserWindow.getAllWindows()
      .find(({ webContents }) => webContents.getURL().includes('/manual/'))
      ?.close(),
  );
  await expect.poll(countWindows).toBe(1);
  await page.keyboard.press('Escape');
}

/** On macOS, the second ⌘W would close the window, and the app would keep running. */
async function closeTab(page: Page): Promise<void> {
  await goTo(page, 'watch');
  await page.getByTestId('watch-all').click();
  await expect(page.getByTestId('watch-pane')).toBeVisible();
  await page.keyboard.press('ControlOrMeta+w');
  await expect(page.getByTestId('watch-empty')).toBeVisible();
  if (process.platform !== 'darwin') await page.keyboard.press('Control+w');
  await goTo(page, 'overview');
  await expect(page.getByTestId('node-n1')).toBeVisible();
}

async function checkDictionaries(electron: ElectronApplication): Promise<void> {
  if (process.platform === 'darwin') return;
  const languages = electron.evaluate(({ session }) =>
    session.defaultSession.getSpellCheckerLanguages(),
  );
  expect(await languages).toEqual([]);
}

/** A second launch brings the running app to the front and shows what the launch requested. */
async function startAgain(
  electron: ElectronApplication,
  page: Page,
  dataDir: string,
): Promise<void> {
  await page.evaluate("location.hash = '#/store-comparison'");
  const isVisible = () =>
    electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible());
  await electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.hide());
  expect(await isVisible()).toBe(false);
  // Clicking a notification makes the same call.
  const control = await connectToApp(dataDir);
  await control?.call('app.showWindow', {});
  control?.close();
  expect(await isVisible()).toBe(true);
  await electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.hide());
  const env = { ...appEnv(), RAFTDECK_DATA_DIR: dataDir };
  const second = spawn(electronBinary(), [ROOT, '--no-sandbox', '--cluster=dev'], {
    env,
    stdio: 'ignore',
  });
  expect(await once(second, 'exit')).toEqual([0, null]);
  await expect.poll(isVisible).toBe(true);
  await expect(page).toHaveURL(/#\/c\/dev/);
}

/** Only the Electron host has a keychain. */
async function keepPassword(dataDir: string, endpoint: string): Promise<void> {
  const control = await connectToApp(dataDir);
  const user = { name: 'root', password: 'pässword' };
  const added = await control?.call('clusters.addRemote', {
    name: 'locked',
    endpoints: [endpoint],
    user,
  });
  const clusterId = added?.id ?? '';
  const file = readFileSync(join(dataDir, 'secrets.json'), 'utf8');
  const locked = { id: clusterId, locked: expect.any(String) };
  expect(JSON.parse(file)).toMatchObject({ keeping: 'keychain', clusters: [locked] });
  expect(file).not.toContain(user.password);
  await control?.call('clusters.remove', { clusterId, deleteData: false });
  control?.close();
}

/** Crashes the renderer. Playwright abandons a crashed page, but Electron reloads it. */
async function crash(electron: ElectronApplication, page: Page): Promise<void> {
  const crashed = page.waitForEvent('crash');
  const session = await page.context().newCDPSession(page);
  void session.send('Page.crash').catch(() => {});
  await crashed;
  const health = () =>
    electron
      .evaluate(({ BrowserWindow }) =>
        BrowserWindow.getAllWindows()[0]?.webContents.executeJavaScript(
          `document.querySelector('[data-testid=cluster-health]')?.dataset.health`,
        ),
      )
      // The query fails until the renderer has reloaded.
      .catch(() => 'crashed');
  await expect.poll(health).toBe('healthy');
}

/** Whether a process runs. */
function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

async function quit(electron: ElectronApplication, dataDir: string): Promise<void> {
  const control = await connectToApp(dataDir);
  const pids: number[] = [];
  await control?.follow('cluster.overview', { clusterId: 'dev' }, ({ nodes }) => {
    pids.push(...nodes.flatMap((node) => node.process?.pid ?? []));
    return true;
  });
  control?.close();
  expect(pids.filter(isAlive)).toHaveLength(3);
  const exited = once(electron.process(), 'exit');
  await clickMenu(electron, 'Quit Raftdeck');
  // On exit, Node waits for Playwright's debugger to disconnect.
  await electron.close();
  expect(await exited).toEqual([0, null]);
  expect(pids.filter(isAlive)).toEqual([]);
}

/** Uses the tray menu, which works without the window. */
async function useTray(electron: ElectronApplication, page: Page): Promise<void> {
  const shown = await shownBy(electron);
  const click = (path: string[]) =>
    shown.evaluate(({ trays }, labels) => {
      let items = [...trays.values()].flatMap((menu) => menu.items);
      for (const label of labels) {
        const item = items.find((one) => one.label.startsWith(label));
        if (item === undefined) throw new Error(`the tray has no ${label}`);
        if (item.submenu === undefined) item.click();
        else items = item.submenu.items;
      }
    }, path);
  await clickMenu(electron, 'Settings…');
  await page.getByTestId('settings-tray').click();
  await page.getByTestId('settings-confirm').click();
  await page.keyboard.press('Escape');
  const close = () =>
    electron.evaluate(({ BrowserWindow }) => {
      const [window] = BrowserWindow.getAllWindows();
      window?.close();
      return window?.isVisible();
    });
  expect(await close()).toBe(false);
  await click(['dev: healthy', 'Stop']);
  await expect(async () => click(['dev: stopped', 'Start'])).toPass();
  await expect(async () => click(['dev: healthy', 'Show'])).toPass();
  await healthy(page);
}

async function clickRight(electron: ElectronApplication, page: Page): Promise<void> {
  const search = page.getByTestId('keys-search');
  await goTo(page, 'keys');
  await search.fill('/some');
  await search.selectText();
  await search.click({ button: 'right' });
  const shown = await shownBy(electron);
  const labels = () => shown.evaluate(({ popup }) => popup?.items.map(({ label }) => label) ?? []);
  await expect.poll(labels).toEqual(expect.arrayContaining(['Cut', 'Copy', 'Paste']));
  await search.fill('');
}

async function zoom(electron: ElectronApplication, page: Page): Promise<void> {
  const level = () =>
    electron.evaluate(
      ({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.webContents.zoomLevel,
    );
  await page.keyboard.press('ControlOrMeta+=');
  await expect.poll(level).toBeGreaterThan(0);
  await page.keyboard.press('ControlOrMeta+0');
  await expect.poll(level).toBe(0);
}

/** Connections may be silently dead after a suspend, so the app reconnects immediately. */
async function sleep(electron: ElectronApplication, page: Page, address: string): Promise<void> {
  const [host = '', port] = address.split(':');
  let connections = 0;
  const between = createServer((socket) => {
    connections++;
    const onward = connect(Number(port), host);
    socket.pipe(onward).pipe(socket);
    for (const end of [socket, onward]) end.on('error', () => {});
  });
  await once(between.listen(0, '127.0.0.1'), 'listening');
  await addRemote(page, `127.0.0.1:${(between.address() as AddressInfo).port}`);
  const before = connections;
  await electron.evaluate(({ powerMonitor }) => powerMonitor.emit('resume'));
  await expect.poll(() => connections).toBeGreaterThan(before);
  await healthy(page);
  between.close();
}

const asWindow = ({ electron }: RunningApp): ElectronApplication => {
  if (electron === undefined) throw new Error('this is no window');
  return electron;
};

test('the window supports menus, the clipboard and external links', async ({ app, page }) => {
  const electron = asWindow(app);
  await test.step('menus', () => useMenus(electron, page));
  await test.step('clipboard', () => copyAndPaste(page));
  await test.step('context bridge', () => sendProxy(page));
  await test.step('no dictionary', () => checkDictionaries(electron));
  await test.step('Ctrl+W', () => closeTab(page));
  await test.step('manual in a browser', () => openManualInBrowser(electron));
  if (process.platform === 'linux') {
    await test.step('manual in a window', () => openManualWindow(electron, page));
  }
  await test.step('links', () => followLinks(electron, page));
});

test('the window handles zoom, a second launch, suspend, the tray, a renderer crash and quitting', {
  tag: [inFull.tag, ownApp.tag],
}, async ({ app, page, dataDir, target }) => {
  const electron = asWindow(app);
  await test.step('context menu', () => clickRight(electron, page));
  await test.step('zoom', () => zoom(electron, page));
  await test.step('second launch', () => startAgain(electron, page, dataDir));
  await test.step('resume after suspend', () => sleep(electron, page, target.nodes[0] ?? ''));
  await test.step('password in the keychain', () => keepPassword(dataDir, target.nodes[0] ?? ''));
  await test.step('tray', () => useTray(electron, page));
  await test.step('renderer crash', () => crash(electron, page));
  await test.step('quit with nodes running', () => quit(electron, dataDir));
});
