import { join } from 'node:path';
import { app } from 'electron';
import type { Logger } from '#base/logger.ts';
import type { App } from '#services/app/app.ts';
import { JsonFile } from '#services/shared/json-file.ts';
import { type NativeMessages, nativeMessages } from '../desktop/messages.ts';
import type { RecentClusters } from '../desktop/recent-clusters.ts';
import { type WindowState, windowStateSchema } from '../desktop/window-state.ts';
import type { Bridge } from './bridge.ts';
import { recoverPage } from './page-process.ts';
import type { Start } from './start.ts';
import { createWindow, type OpenWindow, stateOf } from './window.ts';

const STATE_FILE = 'window.json';

/** The parts that exist only once the app has been created, which the window's page does not wait for. */
export interface WindowServices {
  raftdeck: App;
  bridge: Bridge;
  recents: RecentClusters;
}

export interface MainWindowOptions {
  start: Start;
  dataDir: string;
  iconPath: string;
  logger: Logger;
}

/** Manages the app's single window: its position, and whether closing it hides it. */
export class MainWindow {
  readonly #options: MainWindowOptions;
  readonly #stateFile: JsonFile<WindowState>;
  #services: WindowServices | null = null;
  #saved: WindowState | null = null;
  #open: OpenWindow | null = null;
  /** Once true, closing the window really closes it instead of hiding it to the tray. */
  isQuitting = false;

  constructor(options: MainWindowOptions) {
    this.#options = options;
    const file = join(options.dataDir, STATE_FILE);
    this.#stateFile = new JsonFile(file, windowStateSchema, options.logger);
  }

  /** Creates the hidden window at its saved position, and starts loading its page. */
  async load(): Promise<void> {
    this.#saved = await this.#stateFile.read();
    this.#open = this.#create();
  }

  /** Call it before the first `show`. */
  attach(services: WindowServices): void {
    this.#services = services;
  }

  /** Saves the position. A failure is ignored, so that it cannot prevent the window from closing. */
  async save(): Promise<void> {
    // A window that was never shown has not been maximized again.
    if (this.#open === null || this.#services === null) return;
    this.#saved = stateOf(this.#open.window);
    await this.#stateFile.write(this.#saved).catch(() => {});
  }

  readonly show = (): void => {
    this.#open ??= this.#create();
    this.#open.front.show();
  };

  /** Hides the window immediately, while the shutdown continues in the background. */
  hide(): void {
    this.#open?.front.hide();
  }

  #create(): OpenWindow {
    const open = createWindow(this.#options.iconPath, this.#saved, this.messages);
    const { window } = open;
    const { id } = window.webContents;
    this.#options.start.watch(window);
    recoverPage(window, this.messages, (reason) => {
      this.#options.logger.error('the renderer process exited', { reason });
      this.#services?.bridge.drop(id);
    });
    window.webContents.on('did-navigate-in-page', (_event, url) =>
      this.#services?.recents.note(url),
    );
    window.on('close', (event) => {
      void this.save();
      if (this.isQuitting || !this.#services?.raftdeck.settings.get().closeToTray) return;
      event.preventDefault();
      open.front.hide();
    });
    window.on('closed', () => {
      this.#services?.bridge.drop(id);
      this.#open = null;
    });
    return open;
  }

  readonly messages = (): NativeMessages =>
    nativeMessages(this.#services?.raftdeck.settings.get().language ?? 'system', app.getLocale());
}
