/**
 * The protocol by which an owner controls a node process without signals, which Windows lacks. A supervised node serves
 * it on a private socket that outlives the app. A temporary node serves it, and more calls, over its IPC channel.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { removePrivateSocket } from './fs/socket-folder.ts';

export const CONTROL_FLAG = '--experimental-control-dir';

export interface ControlCalls {
  /** Returns the node's pid. */
  identify(): number;
  /** Starts a graceful shutdown, in which a leader hands over its role. */
  shutDown(): void;
  /** Responds, and then does nothing at all for as long as the file exists. */
  pause(file: string): void;
}

export interface ControlRequest<Calls = ControlCalls> {
  id: number;
  name: keyof Calls;
  args: unknown[];
}

export interface ControlResponse {
  id: number;
  result?: unknown;
  error?: string;
}

/**
 * Where a supervised node listens. A connection carries one request, as a line of JSON with this token added, and its
 * response.
 */
export interface ControlAddress {
  /** A Unix socket, or a named pipe on Windows. */
  path: string;
  token: string;
}

/**
 * Returns the files in a node's control folder. The node locks that folder for as long as its process exists, and creates
 * `listening` once its client ports accept connections.
 */
export function controlFiles(dir: string): { address: string; pause: string; listening: string } {
  return {
    address: join(dir, 'address.json'),
    pause: join(dir, 'paused'),
    listening: join(dir, 'listening'),
  };
}

/** The socket is outside the control folder if that has a long path. */
export function removeSocketOfKilledNode(dir: string): void {
  try {
    const { path }: ControlAddress = JSON.parse(readFileSync(controlFiles(dir).address, 'utf8'));
    removePrivateSocket(dir, path);
  } catch {
    // There was no node, or it did not get as far as writing its address.
  }
}
