import { join } from 'node:path';
import { app } from 'electron';
import type { Logger } from '../../base/logger.ts';
import type { App } from '../../services/app/app.ts';
import { JsonFile } from '../../services/shared/json-file.ts';
import { type NativeMessages, nativeMessages } from '../desktop/messages.ts';
import type { RecentClusters } from '../desktop/recent-clusters.ts';
import { type WindowState, windowStateSchema } from '../desktop/window-state.ts';
import type { Bridge } from './bridge.ts';
import { recoverPage } from './page-process.ts';
import { addPageTools } from './page-tools.ts';
import { createWindow, type OpenWindow, stateOf } from './window.ts';

const STATE_FILE = 'window.json';

export interface MainWindowOptions {
  raftdeck: App;
  bridge: Bridge;
  recents: RecentClusters;
  dataDir: string;
  iconPath: string;
  logger: Logger;
}

/** The one window, its place, and what closing it means. */
export class MainWindow {
  readonly #raftdeck: App;
  readonly #bridge: Bridge;
  readonly #recents: RecentClusters;
  readonly #iconPath: string;
  readonly #logger: Logger;
  readonly #stateFile: JsonFile<WindowState>;
  #saved: WindowState | null = null;
  #open: OpenWindow | null = null;
  /** From now on a close is one. */
  isQuitting = false;

  constructor(options: MainWindowOptions) {
    this.#raftdeck = options.raftdeck;
    this.#bridge = options.bridge;
    this.#recents = options.recents;
    this.#iconPath = options.iconPath;
    this.#logger = options.logger;
    const file = join(options.dataDir, STATE_FILE);
    this.#stateFile = new JsonFile(file, windowStateSchema, options.logger);
  }

  /** Before it is shown for the first time. */
  async load(): Promise<void> {
    this.#saved = await this.#stateFile.read();
  }

  /** A place that is not kept is no reason to stay open. */
  async save(): Promise<void> {
    if (this.#open === null) return;
    this.#saved = stateOf(this.#open.window);
    await this.#stateFile.write(this.#saved).catch(() => {});
  }

  readonly show = (): void => {
    this.#open ??= this.#create();
    this.#open.front.show();
  };

  /** At once, while what goes on behind it comes to its end. */
  hide(): void {
    this.#open?.front.hide();
  }

  #create(): OpenWindow {
    const open = createWindow(this.#iconPath, this.#saved);
    const { window } = open;
    const { id } = window.webContents;
    recoverPage(window, this.words, (reason) => {
      this.#logger.error('the page ended', { reason });
      this.#bridge.drop(id);
    });
    addPageTools(window, this.words);
    window.webContents.on('did-navigate-in-page', (_event, url) => this.#recents.note(url));
    window.on('close', (event) => {
      void this.save();
      if (this.isQuitting || !this.#raftdeck.settings.get().closeToTray) return;
      event.preventDefault();
      open.front.hide();
    });
    window.on('closed', () => {
      this.#bridge.drop(id);
      this.#open = null;
    });
    return open;
  }

  readonly words = (): NativeMessages =>
    nativeMessages(this.#raftdeck.settings.get().language, app.getLocale());
}
