import type { ContractError } from './errors.ts';

/**
 * The frames between the renderer and the main process: MessagePack over a WebSocket in the browser host, structured
 * clone over IPC in Electron. Streams use credit-based flow control. The main process sends at most as many batches as
 * the renderer has granted, and coalesces or queues the rest up to a limit, so a slow view slows only itself.
 */
export type ClientFrame =
  | ({ t: 'call'; id: number; name: string; input: unknown } & Confirmed)
  | { t: 'cancel'; id: number }
  | ({ t: 'open'; id: number; name: string; input: unknown; credits: number } & Confirmed)
  | { t: 'credit'; id: number; credits: number }
  | { t: 'close'; id: number };

/** The cluster's name, typed by the user to confirm one action. See Effect in define.ts. */
export interface Confirmed {
  confirm?: string | undefined;
  /** Names or ids of protected connections that have the same etcd cluster ID, but lead to a different cluster. */
  distinctFrom?: string[] | undefined;
  /** The app rejects the request if the contract declares that it changes a cluster. */
  dryRun?: true | undefined;
}

export type ServerFrame =
  | { t: 'result'; id: number; output: unknown }
  | { t: 'error'; id: number; error: ContractError }
  | { t: 'items'; id: number; items: unknown[] }
  /** The stream ended; with an error if it failed. */
  | { t: 'end'; id: number; error?: ContractError };

/** The credits that a client grants when it opens a stream, and replenishes as it consumes batches. */
export const STREAM_CREDITS = 8;
/** The number of items queued for one stream beyond its credits. A `latest` stream keeps only the newest item. */
export const STREAM_QUEUE_ITEMS = 10_000;
/** The largest frame that either side accepts. */
export const MAX_FRAME_BYTES = 64 * 1024 * 1024;

/** The renderer's only channel to the main process, implemented by Electron's preload and by the WebSocket client. */
export interface Transport {
  /** With `isRetry`, the frame repeats the previous call of its name, whose confirmation still applies. */
  send(frame: ClientFrame, isRetry?: boolean): void;
  onFrame(listener: (frame: ServerFrame) => void): void;
  /**
   * 'open' once frames can be sent; 'closed' when the main process is gone, after which calls fail with Unavailable.
   */
  onState(listener: (state: 'connecting' | 'open' | 'closed') => void): void;
  /** Returns the path of a dropped or chosen file, or '' if it has none. A browser does not reveal paths. */
  pathOf?(file: File): string;
}
