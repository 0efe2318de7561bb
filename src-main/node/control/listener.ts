/** The control channel of a supervised node. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { errorMessage } from '#base/errors.ts';
import { holdGuard } from '#base/fs/process-guard.ts';
import { privateSocketPath, removePrivateSocket } from '#base/fs/socket-folder.ts';
import type { Logger } from '#base/logger.ts';
import {
  type ControlAddress,
  type ControlRequest,
  controlFiles,
  removeSocketOfKilledNode,
} from '#base/node-control.ts';
import { orElse } from '#base/or-else.ts';
import { LockFile } from '../storage/lock-file.ts';
import { blockWhile, CONTROL_HANDLERS, respond } from './calls.ts';

const TOKEN_BYTES = 32;

/**
 * Locks the folder, and listens for the supervisor. Only the system releases the lock, so it shows whether the process
 * exists. Throws DataDirInUse.
 */
export async function listenForControl(dir: string, logger: Logger): Promise<void> {
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  LockFile.acquire(dir);
  const file = controlFiles(dir).address;
  removeSocketOfKilledNode(dir);
  try {
    const token = randomBytes(TOKEN_BYTES).toString('base64url');
    const address: ControlAddress = { path: privateSocketPath(dir), token };
    const server = createServer((socket) => serve(socket, token));
    await once(server.listen(address.path), 'listening');
    process.once('exit', () => removePrivateSocket(dir, address.path));
    writeFileSync(file, JSON.stringify(address), { mode: 0o600 });
  } catch (error) {
    // Some file systems cannot hold a socket. The supervisor then uses signals.
    logger.warn('cannot open the control channel', { reason: errorMessage(error) });
  }
  // A supervisor in another container cannot check the lock's pid. The guard comes last, because a supervisor
  // that finds the lock without the control channel falls back to signals.
  const guard = holdGuard(dir);
  process.once('exit', () => guard.dispose());
  // The supervisor may have paused the node before it could be reached.
  blockWhile(() => existsSync(controlFiles(dir).pause));
}

/** Logs that the node accepts connections, and reports that to its supervisor, if it has one. */
export function reportListening(
  {
    controlDir,
    listenClientUrls,
  }: { controlDir?: string | undefined; listenClientUrls: readonly string[] },
  logger: Logger,
): void {
  logger.info('serving clients', { urls: listenClientUrls });
  if (controlDir === undefined) return;
  // A failed write ends the node, because the supervisor would never use it.
  writeFileSync(controlFiles(controlDir).listening, '', { mode: 0o600 });
}

function serve(socket: Socket, token: string): void {
  socket.on('error', () => socket.destroy());
  const lines = createInterface({ input: socket }).on('error', () => {});
  lines.once('line', (line) => {
    const request = parse(line);
    if (request?.token !== token) return void socket.destroy();
    void respond(CONTROL_HANDLERS, request, {
      send: (response, onSent) => socket.end(`${JSON.stringify(response)}\n`, onSent),
      // The node stays paused when the app quits.
      hasOwner: () => true,
    });
  });
}

function parse(line: string): (ControlRequest & { token: string }) | null {
  return orElse(() => JSON.parse(line), null);
}
