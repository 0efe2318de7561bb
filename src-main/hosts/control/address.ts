/**
 * <data folder>/control.json records where the app that holds the folder listens for the command line. Only its owner may
 * read it, because the token gives full control of the app. For example:
 *
 *     {"version":1,"pid":4711,"path":"/home/…/raftdeck/control.sock","token":"q3…"}
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemErrorCode } from '#base/errors.ts';

export interface ControlAddress {
  version: 1;
  pid: number;
  /** A Unix socket, or a named pipe on Windows. */
  path: string;
  token: string;
}

export function addressFile(dataDir: string): string {
  return join(dataDir, 'control.json');
}

/** Returns null if no app has written an address. The app that wrote it may have exited. */
export function readAddress(dataDir: string): ControlAddress | null {
  try {
    const stored = JSON.parse(readFileSync(addressFile(dataDir), 'utf8'));
    return isAddress(stored ?? {}) ? stored : null;
  } catch (error) {
    // If the data folder is a file, the code that opens the folder reports that.
    const isMissing = ['ENOENT', 'ENOTDIR'].includes(systemErrorCode(error) ?? '');
    if (error instanceof SyntaxError || isMissing) return null;
    throw error;
  }
}

/** It has no schema, because a command that uses the running app does not load zod. */
function isAddress({ version, pid, path, token }: Record<string, unknown>): boolean {
  const isText = (value: unknown) => typeof value === 'string' && value !== '';
  return version === 1 && Number.isInteger(pid) && Number(pid) > 0 && isText(path) && isText(token);
}
