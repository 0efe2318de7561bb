/** Writes to stdout or stderr, and detects output that was lost. */
import { fdatasyncSync, fstatSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { CodedError, errorMessage, isDiskFull, systemErrorCode } from './errors.ts';

/** On Windows, libuv reports a closed pipe as EOF. */
const READER_GONE = ['EPIPE', 'EOF'];
/**
 * Some file systems cannot sync, and an inherited Windows handle may accept writes but reject fstat with EBADF. That
 * says nothing about the data.
 */
const CANNOT_SYNC = ['EINVAL', 'ENOTSUP', 'ENOSYS', 'EPERM', 'EBADF'];

export class OutputError extends CodedError<'OutputFailed'> {
  constructor(streamName: string, cause: unknown) {
    const step = isDiskFull(cause)
      ? 'free some space or redirect it elsewhere'
      : 'redirect it to a writable file';
    super('OutputFailed', `cannot write to ${streamName}: ${errorMessage(cause)}`, {
      hint: `the output is incomplete; ${step}, and run the command again`,
      cause,
    });
  }
}

/** After the first error it writes nothing more, so that the output never has a gap. */
export class StandardStream {
  readonly #name: string;
  /** A pipe or a terminal, or else the descriptor of a file or device. */
  readonly #target: Socket | number;
  #failure: OutputError | undefined;
  #isReaderGone = false;
  #needsSync = false;
  #lastWrite: Promise<void> = Promise.resolve();

  constructor(name: string, stream: Socket | { fd: number }) {
    this.#name = name;
    // Node's own stream for a file ignores a partial write, and the one for a block device discards everything.
    this.#target = stream instanceof Socket ? stream : stream.fd;
    // The callback of each write receives the error. Without a listener, it would also crash the process.
    if (stream instanceof Socket) stream.on('error', () => {});
  }

  /** Starts a write, whose failure the next `write` or `flush` reports. */
  send(data: string | Uint8Array): void {
    const target = this.#target;
    if (this.#failure !== undefined || this.#isReaderGone || data.length === 0) return;
    if (typeof target === 'number') {
      this.#writeFile(target, typeof data === 'string' ? Buffer.from(data) : data);
      return;
    }
    this.#lastWrite = new Promise((resolve) => {
      target.write(data, (error) => {
        if (error) this.#onError(error);
        resolve();
      });
    });
  }

  /** Waits for the write. Resolves with false once the reader has gone. Throws OutputError. */
  async write(data: string | Uint8Array): Promise<boolean> {
    this.send(data);
    await this.#lastWrite;
    if (this.#failure !== undefined) throw this.#failure;
    return !this.#isReaderGone;
  }

  /**
   * Waits for all writes, and syncs a file, because a network file system reports a full disk only then. Throws
   * OutputError.
   */
  async flush(): Promise<void> {
    await this.#lastWrite;
    if (this.#needsSync && typeof this.#target === 'number') this.#sync(this.#target);
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Resolves with whether a write has failed. Unlike `flush`, it does not sync. */
  async hasFailed(): Promise<boolean> {
    await this.#lastWrite;
    return this.#failure !== undefined;
  }

  #writeFile(fd: number, bytes: Uint8Array): void {
    try {
      for (let at = 0; at < bytes.length;) {
        const count = writeSync(fd, bytes, at);
        if (count === 0) throw new Error('the device accepts no more data');
        at += count;
      }
      this.#needsSync = true;
    } catch (error) {
      this.#onError(error);
    }
  }

  #sync(fd: number): void {
    this.#needsSync = false;
    try {
      if (fstatSync(fd).isFile()) fdatasyncSync(fd);
    } catch (error) {
      if (!CANNOT_SYNC.includes(systemErrorCode(error) ?? '')) this.#onError(error);
    }
  }

  #onError(error: unknown): void {
    // Writes that were queued behind the first error fail with other codes.
    if (this.#failure !== undefined || this.#isReaderGone) return;
    if (READER_GONE.includes(systemErrorCode(error) ?? '')) this.#isReaderGone = true;
    else this.#failure = new OutputError(this.#name, error);
  }
}

let stdout: StandardStream | undefined;

export function standardOutput(): StandardStream {
  stdout ??= new StandardStream('standard output', process.stdout);
  return stdout;
}
