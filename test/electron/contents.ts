import type { RenderProcessGoneDetails, WebContents, WebFrameMain } from 'electron';
import type { Chromium } from './chromium.ts';
import { ask, emitting } from './events.ts';
import { receive } from './ipc-main.ts';
import { pressCloseKey } from './menu.ts';
import { CLOSE_KEY, PRELOAD_ERROR } from './messages.ts';
import { Page, type PageListener } from './page.ts';
import { decidePermissions } from './permissions.ts';
import { destructible, type Members, strict } from './strict.ts';

const EVENTS = [
  ...[
    'did-finish-load',
    'did-fail-load',
    'preload-error',
    'console-message',
    'did-navigate',
    'did-navigate-in-page',
    'destroyed',
    'render-process-gone',
  ],
  // In the order in which they fire (docs/api/web-contents.md, "Document Navigations").
  ...['will-frame-navigate', 'will-navigate'],
  ...['context-menu', 'before-input-event', 'zoom-changed'],
  // These never fire: the app's protocols do not redirect, and no page has a webview.
  ...['will-redirect', 'will-attach-webview'],
];

export interface ContentsOptions {
  width: number;
  height: number;
  preload: string | undefined;
  onPainted(): void;
  /** Closes the page without confirmation. */
  onClose(): void;
}

let lastId = 0;
const byTarget = new Map<string, WebContents>();

/** docs/api/web-contents.md, "webContents.fromDevToolsTargetId(targetId)": how Playwright finds a page's window. */
export const webContents = strict('webContents', {
  fromDevToolsTargetId: (targetId) => byTarget.get(targetId),
} satisfies Members<typeof Electron.WebContents>);

/** A page's WebContents. The app can use it immediately, while Chromium is still opening the page. */
export class Contents {
  readonly api: WebContents;
  readonly #options: ContentsOptions;
  readonly #browser: Chromium['browser'];
  readonly #opened: Promise<Page>;
  #page: Page | undefined;
  #url = '';
  #isDestroyed = false;
  #onOpen: Parameters<WebContents['setWindowOpenHandler']>[0] = () => ({ action: 'allow' });

  constructor(chromium: Chromium, options: ContentsOptions) {
    this.#options = options;
    this.#browser = chromium.browser;
    this.api = emitting(
      'webContents',
      EVENTS,
      destructible(this.#members(), () => this.#isDestroyed),
    ) as unknown as WebContents;
    this.#opened = Page.open(chromium, options, this.#listener());
    this.#opened.then(
      (page) => {
        this.#page = page;
        byTarget.set(page.targetId, this.api);
        if (this.#isDestroyed) page.close();
      },
      (error: unknown) => {
        if (!this.#isDestroyed) throw error;
      },
    );
  }

  destroy(): void {
    this.#isDestroyed = true;
    this.#page?.close();
    this.api.emit('destroyed');
  }

  #members() {
    const self = this;
    const mainFrame = strict('frame', {
      get url() {
        return self.#url;
      },
    } satisfies Members<WebFrameMain>) as WebFrameMain;
    lastId++;
    return {
      id: lastId,
      mainFrame,
      // DevTools cannot set Chromium's zoom level, so only the app sees this value.
      zoomLevel: 0,
      getURL: () => this.#url,
      isDestroyed: () => this.#isDestroyed,
      loadURL: (url) => {
        const loaded = this.#load(url);
        // Electron handles the rejection, so a caller that ignores it sees no warning.
        loaded.catch(() => {});
        return loaded;
      },
      forcefullyCrashRenderer: () => this.#page?.crash(),
      reload: () => this.#page?.reload(),
      close: () => this.#options.onClose(),
      send: (channel, ...args) => this.#page?.post({ channel, args }),
      executeJavaScript: async (code) => (await this.#opened).evaluate(code),
      setWindowOpenHandler: (handler) => {
        this.#onOpen = handler;
      },
    } satisfies Members<WebContents>;
  }

  async #load(url: string): Promise<void> {
    const page = await this.#opened;
    await decidePermissions(this.#browser, this.api, url);
    await page.navigate(url);
  }

  #listener(): PageListener {
    const { api } = this;
    return {
      onMessage: (message) => {
        const { channel, args, isOfUser } = message;
        if (channel === PRELOAD_ERROR) {
          api.emit('preload-error', {}, this.#options.preload, new Error(String(args[0])));
        } else if (channel === CLOSE_KEY) pressCloseKey();
        else if (isOfUser) ask(api, channel, {}, { ...(args[0] as object), frame: api.mainFrame });
        else receive(api, message);
      },
      onNavigated: (url, status) => {
        this.#url = url;
        if (status === null) api.emit('did-navigate-in-page', {}, url, true);
        else api.emit('did-navigate', {}, url, status);
      },
      // DevTools names the error without its number. -3 is ERR_ABORTED, and -2 is any failure.
      onFailed: (url, description) =>
        api.emit(
          'did-fail-load',
          {},
          description === 'ERR_ABORTED' ? -3 : -2,
          description,
          url,
          true,
        ),
      onUncaught: (message) => api.emit('console-message', { level: 'error', message }),
      // Chromium may still report these, but Electron emits nothing for destroyed contents.
      onLoaded: () => {
        if (!this.#isDestroyed) api.emit('did-finish-load');
      },
      onPainted: () => {
        if (!this.#isDestroyed) this.#options.onPainted();
      },
      onCrashed: () => {
        const details: RenderProcessGoneDetails = { reason: 'crashed', exitCode: 5 };
        api.emit('render-process-gone', {}, details);
      },
      onWindowOpen: (url, frameName) => {
        const referrer = { url: this.#url, policy: 'default' as const };
        const disposition = 'foreground-tab';
        const answer = this.#onOpen({ url, frameName, features: '', disposition, referrer });
        if (answer.action === 'allow') throw new Error('test/electron has one page a window');
      },
      mayNavigate: (url, isMainFrame) => {
        const details = { url, isMainFrame, isSameDocument: false };
        const mayFrame = ask(api, 'will-frame-navigate', details);
        return mayFrame && (!isMainFrame || ask(api, 'will-navigate', details, url));
      },
    };
  }
}
