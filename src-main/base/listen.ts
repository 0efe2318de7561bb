/** Binds a server to a TCP port or a Unix socket, with errors that name the flag to change. */
import { once } from 'node:events';
import { existsSync, lstatSync, rmSync } from 'node:fs';
import { connect, type Server } from 'node:net';
import { dirname } from 'node:path';
import { CodedError, errorMessage, systemErrorCode } from './errors.ts';
import { listen } from './inherited-listeners.ts';

export interface BindAddress {
  host: string;
  port: number;
  /** A Unix socket to listen on instead of the host and port. */
  path?: string | undefined;
  /** The flag that gave the address, such as --listen-peer-urls. */
  flag?: string | undefined;
}

export type ListenErrorCode = 'PortInUse' | 'ListenFailed';

/** The size of sun_path, less its terminator. Node's own error for a longer path does not name the cause. */
const MAX_PATH_BYTES = process.platform === 'linux' ? 107 : 103;

/** Replaces a socket file that a crashed process left, but no other file. Throws CodedError<ListenErrorCode>. */
export async function listenOn(server: Server, address: BindAddress): Promise<void> {
  const { host, port, path } = address;
  try {
    if (path !== undefined) await prepareSocket(path);
    // As in Go, localhost is the IPv4 address. Binding exclusively keeps a cluster worker from sharing the port.
    const tcp = { host: host === 'localhost' ? '127.0.0.1' : host, port, exclusive: true };
    await new Promise<void>((resolve, reject) => {
      listen(server.once('error', reject), path === undefined ? tcp : { path }, resolve);
    });
  } catch (error) {
    throw listenError(address, error);
  }
}

async function prepareSocket(path: string): Promise<void> {
  // A named pipe is not a file.
  if (process.platform === 'win32') return;
  if (Buffer.byteLength(path) > MAX_PATH_BYTES) {
    throw new Error(`the path is longer than ${MAX_PATH_BYTES} bytes`);
  }
  if (!existsSync(dirname(path))) throw new Error(`the folder ${dirname(path)} does not exist`);
  const file = lstatSync(path, { throwIfNoEntry: false });
  if (file === undefined) return;
  if (!file.isSocket()) throw new Error('a file that is not a socket has this name');
  const probe = connect({ path });
  const failure = await once(probe, 'connect').then(() => undefined, systemErrorCode);
  probe.destroy();
  if (failure === 'ECONNREFUSED') rmSync(path, { force: true });
}

function listenError({ host, port, path, flag }: BindAddress, cause: unknown): Error {
  const kind = path === undefined ? 'port' : 'socket';
  const other = `choose another ${flag ?? kind}.`;
  if (systemErrorCode(cause) === 'EADDRINUSE') {
    const role = flag === undefined ? '' : `${flag.split('-')[3]} `;
    const message = `${role}${kind} ${path ?? `${port} on ${host}`} is in use`;
    const hint = `Stop the process that uses the ${kind}, or ${other}`;
    return new CodedError<ListenErrorCode>('PortInUse', message, { hint, cause });
  }
  const message = `cannot listen on ${path ?? `${host}:${port}`}: ${errorMessage(cause)}`;
  return new CodedError<ListenErrorCode>('ListenFailed', message, {
    hint: `Correct the address, or ${other}`,
    cause,
  });
}
