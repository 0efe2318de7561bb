import type { ChildProcessByStdio } from 'node:child_process';
import { Duplex, type Readable, type Writable } from 'node:stream';

export type PipedChild = ChildProcessByStdio<Writable, Readable, Readable | null>;

/**
 * Wraps the stdin and stdout of a child process as a connection. If the process fails, the stream fails with
 * `failure()`.
 */
export class ProcessStream extends Duplex {
  readonly #child: PipedChild;

  constructor(child: PipedChild, failure: () => Error) {
    super();
    this.#child = child;
    child.stdout.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) child.stdout.pause();
    });
    // Unlike "exit", "close" is emitted after the last output.
    child.once('close', (code) => {
      if (code === 0) this.push(null);
      else this.destroy(failure());
    });
    child.once('error', () => this.destroy(failure()));
    // The "close" handler reports a failure to the writer.
    child.stdin.on('error', () => {});
  }

  override _read(): void {
    this.#child.stdout.resume();
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    if (this.#child.stdin.write(chunk)) done();
    else this.#child.stdin.once('drain', done);
  }

  override _final(done: () => void): void {
    this.#child.stdin.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#child.kill();
    done(error);
  }
}
