/** Connects to a unix socket behind an SSH master process. `ssh -W` accepts a socket only since OpenSSH 9.4. */
import { randomUUID } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { runSsh } from './ssh.ts';

export interface SocketForward {
  host: string;
  /** The master's control socket. */
  controlPath: string;
  /** The start of a path in a private folder, for the local end. */
  localStem: string;
  remotePath: string;
  /** Explains why the master did not reach the socket. */
  failure: () => Error;
}

/** Has the master listen on a local socket for one connection. Throws `failure()`, or fails the stream with it. */
export async function openForwardedSocket(forward: SocketForward): Promise<Duplex> {
  const { host, controlPath, localStem, remotePath, failure } = forward;
  const localPath = `${localStem}.${randomUUID().slice(0, 8)}`;
  const route = [localPath, remotePath].map(escapePath).join(':');
  // Without a configuration file, the command does not also request the user's own forwardings.
  const control = (command: 'forward' | 'cancel'): Promise<string | null> =>
    runSsh(['-F', 'none', '-S', controlPath, '-O', command, '-L', route], host);
  if ((await control('forward')) === null) throw failure();
  const socket = connect(localPath);
  // An error without a listener would crash the app. The stream keeps the error for its reader.
  const stream = new ForwardedSocket(socket, failure).on('error', () => {});
  await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
  await control('cancel');
  cleanUpSync(localPath);
  if (stream.errored !== null) throw stream.errored;
  return stream;
}

export function escapePath(path: string): string {
  return path.replace(/[\\:]/g, '\\$&');
}

/** The master reports an unreachable socket only by closing the connection, so a close without data is a failure. */
class ForwardedSocket extends Duplex {
  readonly #socket: Socket;

  constructor(socket: Socket, failure: () => Error) {
    super();
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) socket.pause();
    });
    // The "close" handler reports a failure.
    socket.on('error', () => {});
    socket.once('close', () => {
      if (socket.bytesRead > 0) this.push(null);
      else if (!this.destroyed) this.destroy(failure());
    });
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.#socket.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#socket.end(() => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }
}
