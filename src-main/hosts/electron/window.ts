import { join } from 'node:path';
import { BrowserWindow, dialog, nativeTheme, screen, shell, type WebContents } from 'electron';
import { systemClock } from '#base/clock.ts';
import { manualFile } from '#services/app/manual-file.ts';
import { packageRoot } from '#services/app/package-root.ts';
import type { NativeMessages } from '../desktop/messages.ts';
import { GROUND, WindowFront } from '../desktop/window-front.ts';
import { MIN_SIZE, placeWindow, type WindowState } from '../desktop/window-state.ts';
import {
  APP_URL,
  isAllowedNavigation,
  MANUAL_URL,
  WEB_PREFERENCES,
} from '../security/window-policy.ts';
import { addPageTools, openExternal } from './page-tools.ts';

/** The preload script is a separate file, because Electron loads it without this bundle. */
const PRELOAD = join(packageRoot(), 'dist', 'main', 'app', 'preload.cjs');
const MANUAL_SIZE = { width: 960, height: 720 };

let manual: BrowserWindow | null = null;

/**
 * Opens the manual in the user's browser, which can search it. On Linux it gets a window instead, because a sandboxed
 * browser, such as Ubuntu's Firefox, cannot read a file below /opt.
 */
export async function openManual(messages: () => NativeMessages): Promise<void> {
  if (process.platform === 'linux') return showManualWindow(messages);
  const file = manualFile();
  const error = await shell.openPath(file);
  if (error !== '') dialog.showErrorBox('Raftdeck', `${error}\n${file}`);
}

/** The window has no preload script, and so cannot call the app. */
function showManualWindow(messages: () => NativeMessages): void {
  if (manual !== null) {
    if (manual.isMinimized()) manual.restore();
    manual.focus();
    return;
  }
  manual = new BrowserWindow({
    ...MANUAL_SIZE,
    autoHideMenuBar: true,
    backgroundColor: ground(),
    webPreferences: WEB_PREFERENCES,
  });
  manual.once('closed', () => {
    manual = null;
  });
  addPageTools(manual, messages);
  // Links within the manual change only the fragment, which fires no navigation event.
  confine(manual.webContents, () => false, messages);
  manual.webContents.on('will-frame-navigate', (event) => openExternal(event.url));
  void manual.loadURL(MANUAL_URL);
}

/** Keeps a page from opening windows, and from navigating to a URL that `isAllowed` rejects. */
function confine(
  webContents: WebContents,
  isAllowed: (url: string) => boolean,
  messages: () => NativeMessages,
): void {
  webContents.setWindowOpenHandler(({ url }) => {
    if (url === MANUAL_URL) void openManual(messages);
    else openExternal(url);
    return { action: 'deny' };
  });
  const guard = (event: { preventDefault(): void }, url: string) => {
    if (!isAllowed(url)) event.preventDefault();
  };
  webContents.on('will-navigate', (event) => guard(event, event.url));
  webContents.on('will-frame-navigate', (event) => guard(event, event.url));
  webContents.on('will-redirect', (event) => guard(event, event.url));
  webContents.on('will-attach-webview', (event) => event.preventDefault());
}

function ground(): string {
  return nativeTheme.shouldUseDarkColors ? GROUND.dark : GROUND.light;
}

export interface OpenWindow {
  window: BrowserWindow;
  front: WindowFront;
}

export function createWindow(
  iconPath: string,
  saved: WindowState | null,
  messages: () => NativeMessages,
): OpenWindow {
  const main = screen.getPrimaryDisplay();
  const others = screen.getAllDisplays().filter((display) => display.id !== main.id);
  const areas = [main, ...others].map((display) => display.workArea);
  const { isMaximized, ...bounds } = placeWindow(saved, areas);
  const window = new BrowserWindow({
    ...bounds,
    minWidth: MIN_SIZE.width,
    minHeight: MIN_SIZE.height,
    show: false,
    title: 'Raftdeck',
    backgroundColor: ground(),
    icon: iconPath,
    webPreferences: { ...WEB_PREFERENCES, preload: PRELOAD },
  });
  const front = new WindowFront(window, isMaximized, systemClock, process.platform);
  const onTheme = () => window.setBackgroundColor(ground());
  nativeTheme.on('updated', onTheme);
  window.once('closed', () => nativeTheme.off('updated', onTheme));
  // The app quits with its last window, and an open manual must not keep it running.
  window.once('closed', () => manual?.close());
  confine(window.webContents, isAllowedNavigation, messages);
  addPageTools(window, messages);
  void window.loadURL(APP_URL);
  return { window, front };
}

/** Returns the unmaximized bounds, to be restored at the next start. */
export function stateOf(window: BrowserWindow): WindowState {
  return { ...window.getNormalBounds(), isMaximized: window.isMaximized() };
}
