import { decode, encode } from '@msgpack/msgpack';
import {
  type ClientFrame,
  MAX_FRAME_BYTES,
  type ServerFrame,
  type Transport,
} from '#contract/wire.ts';
import { rendererMessage } from '#messages/renderer.ts';
import { clientError } from './errors.ts';

/** The first reconnect delay. It doubles after each failed attempt. */
export const FIRST_RETRY_MS = 250;
export const MAX_RETRY_MS = 5_000;

export interface WebSocketTransportOptions {
  /** Creates the socket. Tests replace it. */
  connect?: (url: string) => WebSocket;
  /** A socket that was created earlier, and has not sent anything. It is replaced if it has closed. */
  first?: WebSocket;
}

/**
 * The browser's transport: MessagePack frames over a WebSocket. It reconnects with exponential backoff. The state is
 * 'closed' during each delay and 'connecting' during each attempt.
 */
export class WebSocketTransport implements Transport {
  readonly #url: string;
  readonly #connect: (url: string) => WebSocket;
  readonly #frameListeners: ((frame: ServerFrame) => void)[] = [];
  readonly #stateListeners: ((state: 'connecting' | 'open' | 'closed') => void)[] = [];
  #state: 'connecting' | 'open' | 'closed' = 'connecting';
  #socket: WebSocket | null = null;
  #retryMs = FIRST_RETRY_MS;
  #timer: ReturnType<typeof setTimeout> | null = null;
  #isDisposed = false;

  constructor(url: string, options: WebSocketTransportOptions = {}) {
    this.#url = url;
    this.#connect = options.connect ?? ((address) => new WebSocket(address));
    const { first } = options;
    this.#open(first && first.readyState <= first.OPEN ? first : undefined);
    if (first && first.readyState === first.OPEN) this.#setState('open');
  }

  send(frame: ClientFrame): void {
    if (this.#state !== 'open' || this.#socket === null)
      throw new Error(rendererMessage('notConnected').text);
    const bytes = encode(frame, { ignoreUndefined: true });
    // The server would close the connection, and with it every other call and stream.
    if (bytes.length > MAX_FRAME_BYTES) {
      const message = rendererMessage('requestTooLarge', { mib: MAX_FRAME_BYTES / 1024 ** 2 });
      throw clientError('TooLarge', message, 'notApplied');
    }
    this.#socket.send(bytes);
  }

  onFrame(listener: (frame: ServerFrame) => void): void {
    this.#frameListeners.push(listener);
  }

  onState(listener: (state: 'connecting' | 'open' | 'closed') => void): void {
    this.#stateListeners.push(listener);
    listener(this.#state);
  }

  /** Skips the rest of the reconnect delay. */
  retryNow(): void {
    if (this.#timer === null) return;
    clearTimeout(this.#timer);
    this.#timer = null;
    this.#open();
  }

  dispose(): void {
    this.#isDisposed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#socket?.close();
  }

  #open(given?: WebSocket): void {
    this.#setState('connecting');
    const socket = given ?? this.#connect(this.#url);
    socket.binaryType = 'arraybuffer';
    this.#socket = socket;
    socket.onopen = () => {
      this.#retryMs = FIRST_RETRY_MS;
      this.#setState('open');
    };
    socket.onmessage = (event: MessageEvent<unknown>) => {
      if (!(event.data instanceof ArrayBuffer)) return;
      const frame = decode(new Uint8Array(event.data)) as ServerFrame;
      for (const listener of this.#frameListeners) listener(frame);
    };
    // An error is always followed by a close.
    socket.onclose = () => {
      if (this.#socket === socket) this.#onClose();
    };
  }

  #onClose(): void {
    this.#socket = null;
    this.#setState('closed');
    if (this.#isDisposed) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#open();
    }, this.#retryMs);
    this.#retryMs = Math.min(this.#retryMs * 2, MAX_RETRY_MS);
  }

  #setState(state: 'connecting' | 'open' | 'closed'): void {
    if (state === this.#state) return;
    this.#state = state;
    for (const listener of this.#stateListeners) listener(state);
  }
}
