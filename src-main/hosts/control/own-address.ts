/** Creates, publishes and removes the control address of the app in this process. */
import { randomBytes } from 'node:crypto';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { privateSocketPath, removePrivateSocket } from '#base/fs/socket-folder.ts';
import { addressFile, type ControlAddress } from './address.ts';

const TOKEN_BYTES = 32;

/** Returns a new control address without writing it. The caller must hold the data folder's lock. */
export async function newAddress(
  dataDir: string,
  platform: NodeJS.Platform = process.platform,
): Promise<ControlAddress> {
  const token = randomBytes(TOKEN_BYTES).toString('base64url');
  return { version: 1, pid: process.pid, path: privateSocketPath(dataDir, platform), token };
}

export function writeAddress(dataDir: string, address: ControlAddress): Promise<void> {
  return writeFileAtomic(addressFile(dataDir), `${JSON.stringify(address)}\n`);
}

export async function removeAddress(dataDir: string, address: ControlAddress): Promise<void> {
  await cleanUp(addressFile(dataDir));
  removePrivateSocket(dataDir, address.path);
}
