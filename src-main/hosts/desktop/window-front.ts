import type { Clock } from '#base/clock.ts';

/** The window is shown after this time even if it never paints, for example without a working GPU. */
const PAINT_MS = 5_000;

/** The UI's background colour (--bg-0), which the window shows before the first paint and while it is resized. */
export const GROUND = { light: '#fcfcfb', dark: '#1b1b1a' } as const;

/** The methods of Electron's window that are used. */
export interface FrontWindow {
  once(event: 'ready-to-show' | 'leave-full-screen' | 'closed', listener: () => void): unknown;
  webContents: { once(event: 'did-finish-load', listener: () => void): unknown };
  isMinimized(): boolean;
  restore(): void;
  maximize(): void;
  isFullScreen(): boolean;
  setFullScreen(isFull: boolean): void;
  show(): void;
  hide(): void;
  focus(): void;
}

/**
 * Brings the window to the front. The first time, it waits for the first paint, because the window is blank until then.
 * Until `show` is called, the window loads unseen.
 */
export class WindowFront {
  readonly #window: FrontWindow;
  #isPainted = false;
  #isWanted = false;
  #needsMaximizing: boolean;

  constructor(window: FrontWindow, isMaximized: boolean, clock: Clock, platform: NodeJS.Platform) {
    this.#window = window;
    this.#needsMaximizing = isMaximized;
    const onPainted = () => {
      cancel();
      if (this.#isPainted) return;
      this.#isPainted = true;
      if (this.#isWanted) this.show();
    };
    const cancel = clock.setTimer(PAINT_MS, onPainted);
    window.once('ready-to-show', onPainted);
    // On Wayland, a hidden window may never paint (electron/electron#48859).
    if (platform === 'linux') window.webContents.once('did-finish-load', onPainted);
    window.once('closed', cancel);
  }

  show(): void {
    this.#isWanted = true;
    if (!this.#isPainted) return;
    // maximize() also shows the window. In the opposite order, the user would see it grow.
    if (this.#needsMaximizing) this.#window.maximize();
    this.#needsMaximizing = false;
    if (this.#window.isMinimized()) this.#window.restore();
    this.#window.show();
    this.#window.focus();
  }

  /** Leaves full screen first, because macOS would otherwise leave a black screen. */
  hide(): void {
    const window = this.#window;
    if (window.isFullScreen()) {
      window.once('leave-full-screen', () => window.hide());
      window.setFullScreen(false);
    } else window.hide();
  }
}
