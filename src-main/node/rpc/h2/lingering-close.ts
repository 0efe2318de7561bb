import type { Socket } from 'node:net';
import { LINGER_MS, MAX_LINGER_BYTES } from './limits.ts';

/**
 * Closes a connection after the last frame, waiting for the client to close first. Closing with unread input would
 * reset the connection and lose the last responses. The wait is limited in time and bytes.
 */
export class LingeringClose {
  readonly #socket: Socket;
  #begun = false;
  #unreadBytes = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  /** Whether closing has started, after which input is ignored. */
  get begun(): boolean {
    return this.#begun;
  }

  /**
   * Starts closing. After a failure the client may never read the remaining output, so the time limit starts
   * immediately.
   */
  begin(failed: boolean): void {
    this.#begun = true;
    // Without reading, the client's close would not be noticed.
    this.#socket.resume();
    const linger = (): void => {
      if (this.#socket.destroyed) return;
      this.#timer = setTimeout(() => this.#socket.destroy(), LINGER_MS);
    };
    if (failed) linger();
    this.#socket.end(failed ? undefined : linger);
  }

  onBytes(bytes: number): void {
    this.#unreadBytes += bytes;
    if (this.#unreadBytes > MAX_LINGER_BYTES) this.#socket.destroy();
  }

  /** Call this when the socket has closed. */
  end(): void {
    this.#begun = true;
    clearTimeout(this.#timer);
  }
}
