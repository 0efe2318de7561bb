import { join } from 'node:path';
import { BrowserWindow, dialog, nativeTheme, screen, shell } from 'electron';
import { systemClock } from '#base/clock.ts';
import { manualFile } from '#services/app/manual-file.ts';
import { packageRoot } from '#services/app/package-root.ts';
import { GROUND, WindowFront } from '../desktop/window-front.ts';
import { MIN_SIZE, placeWindow, type WindowState } from '../desktop/window-state.ts';
import {
  APP_URL,
  externalUrl,
  isAllowedNavigation,
  MANUAL_URL,
  WEB_PREFERENCES,
} from '../security/window-policy.ts';

/** The preload script is a separate file, because Electron loads it without this bundle. */
const PRELOAD = join(packageRoot(), 'dist', 'main', 'app', 'preload.cjs');

export function openExternal(url: string): void {
  const allowed = externalUrl(url);
  if (allowed !== null) void shell.openExternal(allowed);
}

/** Opens the manual in the user's browser. */
export async function openManual(): Promise<void> {
  const manual = manualFile();
  const error = await shell.openPath(manual);
  if (error !== '') dialog.showErrorBox('Raftdeck', `${error}\n${manual}`);
}

function ground(): string {
  return nativeTheme.shouldUseDarkColors ? GROUND.dark : GROUND.light;
}

export interface OpenWindow {
  window: BrowserWindow;
  front: WindowFront;
}

export function createWindow(iconPath: string, saved: WindowState | null): OpenWindow {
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
  const front = new WindowFront(window, isMaximized, systemClock);
  const onTheme = () => window.setBackgroundColor(ground());
  nativeTheme.on('updated', onTheme);
  window.once('closed', () => nativeTheme.off('updated', onTheme));
  const { webContents } = window;
  webContents.setWindowOpenHandler(({ url }) => {
    if (url === MANUAL_URL) void openManual();
    else openExternal(url);
    return { action: 'deny' };
  });
  const guard = (event: { preventDefault(): void }, url: string) => {
    if (!isAllowedNavigation(url)) event.preventDefault();
  };
  webContents.on('will-navigate', (event) => guard(event, event.url));
  webContents.on('will-frame-navigate', (event) => guard(event, event.url));
  webContents.on('will-redirect', (event) => guard(event, event.url));
  webContents.on('will-attach-webview', (event) => event.preventDefault());
  void window.loadURL(APP_URL);
  return { window, front };
}

/** Returns the unmaximized bounds, to be restored at the next start. */
export function stateOf(window: BrowserWindow): WindowState {
  return { ...window.getNormalBounds(), isMaximized: window.isMaximized() };
}
