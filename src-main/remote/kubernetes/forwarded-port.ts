import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { tunnelMessage } from '#messages/tunnels.ts';
import { PortUnreachable } from '../tunnels/tunnel.ts';
import { kubeError } from './errors.ts';

/** Each message starts with a channel number. One channel carries data and the other carries errors. */
export const PORT_PROTOCOL = 'v4.channel.k8s.io';
const DATA = 0;
/** Each channel starts with the port number in two bytes. */
const GREETING_BYTES = 2;

/** A connection to a pod's port over a WebSocket of the API server. */
export class ForwardedPort extends Duplex {
  readonly #socket: WebSocket;
  readonly #greeted = new Set<number>();

  /** `port` is used in error messages. */ constructor(socket: WebSocket, port: PodPort) {
    super();
    this.#socket = socket;
    // An error without a listener would crash the app. The stream keeps the error for its reader.
    this.on('error', () => {});
    socket.on('message', (message: Buffer) => {
      const [channel = DATA] = message;
      const isGreeted = this.#greeted.has(channel);
      this.#greeted.add(channel);
      const bytes = message.subarray(isGreeted ? 1 : 1 + GREETING_BYTES);
      if (bytes.length === 0) return;
      if (channel !== DATA) this.destroy(portFailure(port, bytes.toString()));
      else if (!this.push(bytes)) socket.pause();
    });
    socket.on('error', (error) => this.destroy(error));
    socket.once('close', () => this.push(null));
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error | null) => void): void {
    this.#socket.send(Buffer.concat([Buffer.from([DATA]), chunk]), done);
  }

  override _final(done: () => void): void {
    this.#socket.close();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.terminate();
    done(error);
  }
}

type PodPort = { pod: string; port: number };
function portFailure(port: PodPort, text: string): Error {
  if (/connection refused/i.test(text)) {
    return new PortUnreachable(
      tunnelMessage('podPortClosed', port),
      tunnelMessage('podPortClosedHint'),
    );
  }
  const details = text.trim().split('\n').at(-1) ?? '';
  return kubeError('Unavailable', tunnelMessage('podPortFailed', { ...port, details }));
}
