/** The entry point of the desktop app. It contains only the lifecycle. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  app,
  ipcMain,
  nativeTheme,
  powerMonitor,
  session,
  shell,
  type WebContents,
} from 'electron';
import { errorMessage } from '#base/errors.ts';
import { loadAllCode } from '#base/load-all-code.ts';
import { packageRoot } from '#services/app/package-root.ts';
import { prepareDataDir } from '#supervisor/data-dir.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { ControlServer } from '../control/server.ts';
import { APP_ID } from '../desktop/app-id.ts';
import { restoreNodeVariables } from '../desktop/node-variables.ts';
import { clusterIn, RecentClusters } from '../desktop/recent-clusters.ts';
import { lacksShellPath, shellEnvironment } from '../desktop/shell-path.ts';
import { streamLogger } from '../security/logger.ts';
import { StaticFiles } from '../security/static-files.ts';
import { CHANNELS, type IpcSender } from '../security/window-policy.ts';
import { Bridge } from './bridge.ts';
import { busyNotifier } from './busy.ts';
import { followDownloads } from './downloads.ts';
import { systemKeychain } from './keychain.ts';
import { MainWindow, type WindowServices } from './main-window.ts';
import { followMenus } from './native-menus.ts';
import { registerScheme, secureSession } from './session.ts';
import { Start } from './start.ts';
import { warnOfUntold } from './untold-clients.ts';

const root = packageRoot();
const iconPath = join(root, 'resources', 'icons', 'icon.png');
const logger = streamLogger('warn', process.stderr);
const dataDir = defaultDataDir();
const start = new Start(dataDir);

type Services = WindowServices & { control: ControlServer | null };

function pageOf(contents: WebContents) {
  return {
    id: contents.id,
    send(channel: string, ...values: unknown[]) {
      if (!contents.isDestroyed()) contents.send(channel, ...values);
    },
  };
}

function senderOf(event: Electron.IpcMainEvent): IpcSender {
  const frame = event.senderFrame;
  return { frameUrl: frame?.url ?? null, isMainFrame: frame === event.sender.mainFrame };
}

async function createServices(window: MainWindow): Promise<Services> {
  // This is most of the code, and it loads while Chromium starts the window's process.
  const { createApp } = await import('#services/app/app.ts');
  const { ControlServer } = await import('../control/server.ts');
  const raftdeck = await createApp({
    dataDir,
    hostKind: 'electron',
    logger,
    showFolder: () => void shell.openPath(dataDir),
    showWindow: window.show,
    keychain: start.allowPrompts(systemKeychain),
    onBusy: busyNotifier(start),
  });
  start.report({ event: 'progress', step: 'data' });
  const control = await ControlServer.open(raftdeck, dataDir, logger);
  const recents = await RecentClusters.open(dataDir, logger);
  return { raftdeck, control, recents, bridge: new Bridge(raftdeck, logger, start.onFirstCall) };
}

/** The renderer may send messages before the services exist. They wait in their order, and `run` reports a failure. */
function serveIpc(services: Promise<WindowServices>): void {
  const whenReady = (handle: (bridge: Bridge) => void): void =>
    void services.then(
      ({ bridge }) => handle(bridge),
      () => {},
    );
  ipcMain.on(CHANNELS.hello, (event) => {
    const [page, sender] = [pageOf(event.sender), senderOf(event)];
    whenReady((bridge) => bridge.onHello(page, sender));
  });
  ipcMain.on(CHANNELS.frame, (event, frame: unknown) => {
    const [page, sender] = [pageOf(event.sender), senderOf(event)];
    whenReady((bridge) => bridge.onFrame(page, sender, frame));
  });
}

async function run(): Promise<void> {
  restoreNodeVariables(process);
  if (lacksShellPath(process.platform, process.env)) {
    void shellEnvironment(process.env).then((added) => Object.assign(process.env, added));
  }
  await app.whenReady();
  start.report({ event: 'progress', step: 'ready' });
  secureSession(session.defaultSession, new StaticFiles(join(root, 'dist', 'renderer')));
  const window = new MainWindow({ start, dataDir, iconPath, logger });
  await window.load();
  const creating = createServices(window);
  serveIpc(creating);
  const services = await creating;
  const { raftdeck, control, recents } = services;
  window.attach(services);
  const followTheme = () => {
    nativeTheme.themeSource = raftdeck.settings.get().theme;
  };
  followTheme();
  raftdeck.settings.onChange(followTheme);
  powerMonitor.on('resume', () => raftdeck.clusters.wake());
  followDownloads(session.defaultSession, window.messages);
  /** Shows the window, with the cluster that a jump list entry names. */
  const showAsked = (argv: readonly string[]) => {
    const clusterId = clusterIn(argv, raftdeck.clusters.list());
    if (clusterId !== null) raftdeck.command({ name: 'cluster', clusterId });
    window.show();
  };
  app.on('second-instance', (_event, argv) => showAsked(argv));
  app.on('activate', window.show);
  app.on('window-all-closed', () => {
    if (process.platform !== 'darwin') app.quit();
  });
  raftdeck.startDefault().catch((error: unknown) => {
    logger.error('the local clusters did not start', { error: errorMessage(error) });
  });
  let isClosing = false;
  app.on('before-quit', (event) => {
    event.preventDefault();
    if (isClosing) return;
    isClosing = true;
    window.isQuitting = true;
    const saved = window.save();
    window.hide();
    // Stop the nodes first, so that their data is on disk before the app exits.
    void saved
      .then(() => control?.close())
      .then(() => raftdeck.close(undefined, warnOfUntold))
      .then(
        () => app.exit(0),
        () => app.exit(1),
      );
  });
  showAsked(process.argv);
  followMenus(raftdeck, window, recents, iconPath);
  void loadAllCode();
}

/** Each data folder holds its own Chromium profile. Returns false if another instance uses it. */
async function lockProfile(): Promise<boolean> {
  await prepareDataDir(dataDir, 'app');
  const profileDir = join(dataDir, 'window');
  mkdirSync(profileDir, { recursive: true, mode: 0o700 });
  app.setPath('userData', profileDir);
  return app.requestSingleInstanceLock();
}

registerScheme();
if (process.platform === 'win32') app.setAppUserModelId(APP_ID);
// enableSandbox would override --no-sandbox, and renderers cannot start on systems that forbid sandboxes.
if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
// Electron waits for this before it becomes ready.
await lockProfile().then((isFirst) => {
  if (isFirst) {
    run().catch(start.onError);
  } else {
    start.report({ event: 'locked' });
    app.quit();
  }
}, start.onError);
