/** A message between the main process and a page's preload world. */
export interface Message {
  channel: string;
  args: unknown[];
  /** The URL of the sending frame. */
  url: string;
  /** Marks user input rather than an IPC message. */
  isOfUser?: true;
}

/** The extra globals of the preload world. Messages are encoded by clone.ts. */
export interface PreloadWorld {
  electronSend(text: string): void;
  electronReceive(text: string): void;
  electronRequire(name: string): unknown;
  electronPreloadFailed(error: unknown): void;
}

/** The channel on which the preload world reports a Ctrl+W that the page has not handled. */
export const CLOSE_KEY = 'stand-in:close-key';

/** The channel on which the preload world reports that its script has thrown. */
export const PRELOAD_ERROR = 'electron:preload-error';

/** The preload world's name in DevTools, the same as in Electron. */
export const ISOLATED_WORLD = 'Electron Isolated Context';
