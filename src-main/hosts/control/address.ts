/**
 * <data folder>/control.json records where the app that holds the folder listens for the command line. Only its owner may
 * read it, because the token gives full control of the app. For example:
 *
 *     {"version":1,"pid":4711,"path":"/home/…/raftdeck/control.sock","token":"q3…"}
 */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { systemErrorCode } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { privateSocketPath, removePrivateSocket } from '#base/fs/socket-folder.ts';

const FILE = 'control.json';
const TOKEN_BYTES = 32;

const addressSchema = z.object({
  version: z.literal(1),
  pid: z.number().int().positive(),
  /** A Unix socket, or a named pipe on Windows. */
  path: z.string().min(1),
  token: z.string().min(1),
});
export type ControlAddress = z.infer<typeof addressSchema>;

const appAddressSchema = z.object({ url: z.string(), urlToOpen: z.string() });
/** The browser addresses of the app: one with the permanent token, and one with a single-use token. */
export type AppAddress = z.infer<typeof appAddressSchema>;

/** Returns null if the app has no browser address. */
export function parseAppAddress(text: string): AppAddress | null {
  return text === '' ? null : appAddressSchema.parse(JSON.parse(text));
}

/** Returns a new control address without writing it. The caller must hold the data folder's lock. */
export async function newAddress(
  dataDir: string,
  platform: NodeJS.Platform = process.platform,
): Promise<ControlAddress> {
  const token = randomBytes(TOKEN_BYTES).toString('base64url');
  return { version: 1, pid: process.pid, path: privateSocketPath(dataDir, platform), token };
}

export function writeAddress(dataDir: string, address: ControlAddress): Promise<void> {
  return writeFileAtomic(join(dataDir, FILE), `${JSON.stringify(address)}\n`);
}

/** Returns null if no app has written an address. The app that wrote it may have exited. */
export async function readAddress(dataDir: string): Promise<ControlAddress | null> {
  try {
    const text = await readFile(join(dataDir, FILE), 'utf8');
    const parsed = addressSchema.safeParse(JSON.parse(text));
    return parsed.success ? parsed.data : null;
  } catch (error) {
    // If the data folder is a file, the code that opens the folder reports that.
    const isMissing = ['ENOENT', 'ENOTDIR'].includes(systemErrorCode(error) ?? '');
    if (error instanceof SyntaxError || isMissing) return null;
    throw error;
  }
}

export async function removeAddress(dataDir: string, address: ControlAddress): Promise<void> {
  await cleanUp(join(dataDir, FILE));
  removePrivateSocket(dataDir, address.path);
}
