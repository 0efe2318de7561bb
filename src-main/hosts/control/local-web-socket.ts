/**
 * The client's side of the WebSocket (RFC 6455) on the control socket. `ws` would load HTTP, TLS, zlib and crypto for
 * it, which takes longer than the rest of a command. The app uses no extensions, and never fragments a message.
 */
import type { Socket } from 'node:net';
import { MAX_FRAME_BYTES } from '#contract/wire.ts';

/** The first byte of a frame: the FIN bit and the opcode. */
const BINARY = 0x82;
const PING = 0x89;
const PONG = 0x8a;
/** A longer frame has one of these in place of its length, which follows in 2 or 8 bytes. */
const LENGTH_16 = 126;
const LENGTH_64 = 127;
/** The key and the mask protect HTTP proxies from web pages. A local socket has neither, so both are zero. */
const KEY = 'AAAAAAAAAAAAAAAAAAAAAA==';
const MASKED = 0x80;
const MASK_BYTES = 4;
const END_OF_HEADERS = '\r\n\r\n';

/** Destroys the socket if the other side sends anything unexpected. The socket's `close` event reports every end. */
export class LocalWebSocket {
  readonly #socket: Socket;
  readonly #onMessage: (message: Buffer) => void;
  readonly #handshake = Promise.withResolvers<boolean>();
  /** Resolves with whether the app has accepted the connection. */
  readonly opened = this.#handshake.promise;
  #isOpen = false;
  #chunks: Buffer[] = [];
  /** The chunks are joined only once this many more bytes have arrived, so that a large frame is copied once. */
  #missingBytes = 0;

  constructor(socket: Socket, token: string, onMessage: (message: Buffer) => void) {
    this.#socket = socket;
    this.#onMessage = onMessage;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#handshake.resolve(false));
    const request = [
      'GET / HTTP/1.1',
      'Host: localhost',
      'Connection: Upgrade',
      'Upgrade: websocket',
      'Sec-WebSocket-Version: 13',
      `Sec-WebSocket-Key: ${KEY}`,
      `Authorization: Bearer ${token}`,
    ];
    socket.write(request.join('\r\n') + END_OF_HEADERS);
  }

  send(message: Uint8Array): void {
    this.#write(BINARY, message);
  }

  ping(): void {
    this.#write(PING, new Uint8Array());
  }

  #write(type: number, body: Uint8Array): void {
    const mask = Buffer.alloc(MASK_BYTES);
    this.#socket.write(Buffer.concat([Buffer.of(type), maskedLength(body.length), mask, body]));
  }

  #receive(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    let data = Buffer.concat(this.#chunks);
    while (!this.#socket.destroyed) {
      const length = this.#isOpen ? this.#readFrame(data) : this.#readResponse(data);
      this.#missingBytes = length - data.length;
      if (this.#missingBytes > 0) break;
      data = data.subarray(length);
    }
    this.#chunks = [data];
  }

  /** Returns the length of the response, or more than that of `data` if it is incomplete. */
  #readResponse(data: Buffer): number {
    const end = data.indexOf(END_OF_HEADERS);
    if (end === -1) return data.length + 1;
    this.#isOpen = data.toString('latin1', 0, end).startsWith('HTTP/1.1 101 ');
    if (this.#isOpen) this.#handshake.resolve(true);
    else this.#socket.destroy();
    return end + END_OF_HEADERS.length;
  }

  /** Handles the first frame and returns its length, which is more than that of `data` if it is incomplete. */
  #readFrame(data: Buffer): number {
    const [type, shortLength = 0] = data;
    const start = shortLength < LENGTH_16 ? 2 : shortLength === LENGTH_16 ? 4 : 10;
    if (data.length < start) return start;
    let length = shortLength;
    if (shortLength === LENGTH_16) length = data.readUInt16BE(2);
    if (shortLength > LENGTH_16) length = Number(data.readBigUInt64BE(2));
    const body = data.subarray(start, start + length);
    if (length > MAX_FRAME_BYTES) this.#socket.destroy();
    else if (body.length === length) this.#onFrame(type, body);
    return start + length;
  }

  #onFrame(type: number | undefined, body: Buffer): void {
    if (type === BINARY) this.#onMessage(body);
    else if (type === PING) this.#write(PONG, body);
    else if (type !== PONG) this.#socket.destroy();
  }
}

function maskedLength(length: number): Buffer {
  if (length < LENGTH_16) return Buffer.of(MASKED | length);
  if (length <= 0xffff) return Buffer.of(MASKED | LENGTH_16, length >> 8, length & 0xff);
  const bytes = Buffer.alloc(9);
  bytes[0] = MASKED | LENGTH_64;
  bytes.writeBigUInt64BE(BigInt(length), 1);
  return bytes;
}
