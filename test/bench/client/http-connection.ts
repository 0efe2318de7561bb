import type { Socket } from 'node:net';
import type { ConstantHeaders } from '#node/rpc/h2/hpack/encoder.ts';
import type { Address } from './call.ts';
import { type CallListener, openSocket } from './connection.ts';

const HEAD_END = '\r\n\r\n';

/** An HTTP/1.1 keep-alive connection with one request at a time, as JSON gateway clients use. */
export class HttpConnection {
  readonly #socket: Socket;
  #listener: CallListener | undefined;
  #received: Buffer = Buffer.alloc(0);
  #failure: string | undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#onBytes(chunk));
    socket.on('error', ({ message }) => this.#fail(message));
    socket.on('close', () => this.#fail('the connection was closed'));
  }

  static async connect(address: Address): Promise<HttpConnection> {
    return new HttpConnection(await openSocket(address, 'http/1.1'));
  }

  get failure(): string | undefined {
    return this.#failure;
  }

  /** Takes the same headers as the equivalent gRPC call. */
  unary({ fields }: ConstantHeaders, body: Buffer, listener: CallListener): void {
    const value = (name: string) => fields.find((field) => field.name === name)?.value;
    const token = value('token');
    this.#listener = listener;
    this.#socket.write(
      `POST ${value(':path')} HTTP/1.1\r\nhost: ${value(':authority')}\r\n` +
        `${token === undefined ? '' : `authorization: ${token}\r\n`}content-length: ${body.length}${HEAD_END}${body}`,
    );
  }

  close(): void {
    this.#socket.destroy();
  }

  #onBytes(chunk: Buffer): void {
    const bytes = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
    this.#received = bytes;
    const headEnd = bytes.indexOf(HEAD_END);
    if (headEnd < 0) return;
    const head = bytes.toString('latin1', 0, headEnd);
    const length = /content-length: (\d+)/i.exec(head)?.[1];
    if (length === undefined) {
      this.#fail(`an answer without a length: ${head}`);
      return;
    }
    const start = headEnd + HEAD_END.length;
    const end = start + Number(length);
    if (bytes.length < end) return;
    this.#received = Buffer.alloc(0);
    const listener = this.#listener;
    this.#listener = undefined;
    if (!head.startsWith('HTTP/1.1 200 ')) {
      listener?.onEnd(-1, bytes.toString('utf8', 0, end));
      return;
    }
    listener?.onMessage(bytes, start, end);
    listener?.onEnd(0, '');
  }

  #fail(reason: string): void {
    if (this.#failure !== undefined) return;
    this.#failure = reason;
    this.#socket.destroy();
    this.#listener?.onEnd(-1, reason);
  }
}
