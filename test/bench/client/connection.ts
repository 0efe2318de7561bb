import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { DEFAULT_WINDOW_BYTES, MAX_WINDOW_BYTES } from '#node/rpc/h2/flow.ts';
import {
  CLIENT_PREFACE,
  ErrorCode,
  Flag,
  FrameReader,
  FrameType,
  Setting,
  unpadded,
} from '#node/rpc/h2/frames.ts';
import { HpackDecoder } from '#node/rpc/h2/hpack/decoder.ts';
import { type ConstantHeaders, HpackEncoder } from '#node/rpc/h2/hpack/encoder.ts';
import { MessageReader } from '#node/rpc/h2/message-reader.ts';
import { FrameOutput } from '#node/rpc/h2/output.ts';
import type { Address } from './call.ts';

/** The frame size that every HTTP/2 peer must accept. */
const MAX_FRAME_BYTES = 16_384;
const HEADER_TABLE_BYTES = 4096;
const MAX_HEADER_LIST_BYTES = 64 * 1024;
/** A response this large is a bug: the largest one requested is a few megabytes. */
const MAX_MESSAGE_BYTES = 512 * 1024 * 1024;
const GRPC_PREFIX_BYTES = 5;
/** Flow-control credit is returned once this much of a window is used. */
const REFUND_BYTES = 2 ** 29;

/** Receives the responses of one call. `bytes` from `start` to `end` is only valid during the callback. */
export interface CallListener {
  onMessage(bytes: Buffer, start: number, end: number): void;
  /** `status` is the gRPC status, or -1 if the stream or connection failed; `message` then gives the cause. */
  onEnd(status: number, message: string): void;
}

/** The stream state of one call. */
export class ClientCall {
  readonly id: number;
  readonly listener: CallListener;
  sendWindowBytes: number;
  receivedBytes = 0;
  /** Only used for messages that span several frames. */
  reader: MessageReader | undefined;

  constructor(id: number, listener: CallListener, sendWindowBytes: number) {
    this.id = id;
    this.listener = listener;
    this.sendWindowBytes = sendWindowBytes;
  }
}

interface Waiting {
  readonly call: ClientCall;
  readonly bytes: Buffer;
  at: number;
  readonly endStream: boolean;
}

/** Returns a method's request headers. Reuse one object per method and address: the encoder caches by identity. */
export function requestHeaders(path: string, authority: string, token?: string): ConstantHeaders {
  return {
    fields: [
      { name: ':method', value: 'POST' },
      { name: ':scheme', value: 'http' },
      { name: ':path', value: path },
      { name: ':authority', value: authority },
      { name: 'content-type', value: 'application/grpc' },
      { name: 'user-agent', value: 'raftdeck-bench' },
      { name: 'te', value: 'trailers' },
      ...(token === undefined ? [] : [{ name: 'token', value: token }]),
    ],
  };
}

/** Rejects if nothing listens at the address. */
export async function openSocket(
  { host, port, secure }: Address,
  protocol: string,
): Promise<Socket> {
  // The servers use self-signed certificates.
  const options = { host, port, ALPNProtocols: [protocol], rejectUnauthorized: false };
  const socket = secure ? connectSecurely(options) : connect({ host, port });
  await once(socket, secure ? 'secureConnect' : 'connect');
  return socket;
}

/**
 * The client side of a gRPC connection over HTTP/2, built on the codec of the node's server. It uses callbacks instead
 * of promises, so all output caused by one socket read is sent in one write.
 */
export class ClientConnection {
  readonly #socket: Socket;
  readonly #output = new FrameOutput();
  readonly #encoder = new HpackEncoder(HEADER_TABLE_BYTES);
  readonly #decoder = new HpackDecoder(HEADER_TABLE_BYTES, MAX_HEADER_LIST_BYTES);
  readonly #reader: FrameReader;
  readonly #calls = new Map<number, ClientCall>();
  #nextId = 1;
  #sendWindowBytes = DEFAULT_WINDOW_BYTES;
  #initialWindowBytes = DEFAULT_WINDOW_BYTES;
  #receivedBytes = 0;
  /** Messages blocked by flow control, in order. */
  #waiting: Waiting[] = [];
  /** True while a read is being handled. The read handler flushes when it finishes. */
  #reading = false;
  #flushScheduled = false;
  #failure: string | undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#reader = new FrameReader(
      (type, flags, id, bytes, start, end) => this.#onFrame(type, flags, id, bytes, start, end),
      MAX_FRAME_BYTES,
      'server',
    );
    socket.setNoDelay(true);
    socket.write(CLIENT_PREFACE);
    this.#output.settings([
      [Setting.ENABLE_PUSH, 0],
      [Setting.INITIAL_WINDOW_SIZE, MAX_WINDOW_BYTES],
    ]);
    this.#output.windowUpdate(0, MAX_WINDOW_BYTES - DEFAULT_WINDOW_BYTES);
    this.#output.flushTo(socket);
    socket.on('data', (chunk: Buffer) => this.#onBytes(chunk));
    socket.on('error', (error) => this.#fail(error.message));
    socket.on('close', () => this.#fail('the connection was closed'));
  }

  /** Rejects if nothing listens at the address. */
  static async connect(address: Address): Promise<ClientConnection> {
    return new ClientConnection(await openSocket(address, 'h2'));
  }

  get failure(): string | undefined {
    return this.#failure;
  }

  /** Makes a unary call. `framed` includes the gRPC prefix and may be modified once this method returns. */
  unary(headers: ConstantHeaders, framed: Buffer, listener: CallListener): void {
    const call = this.open(headers, listener);
    if (call !== undefined) this.#send(call, framed, true);
  }

  /** Opens a stream for `send`. If the connection has failed, notifies the listener and returns undefined. */
  open(headers: ConstantHeaders, listener: CallListener): ClientCall | undefined {
    if (this.#failure !== undefined) {
      listener.onEnd(-1, this.#failure);
      return undefined;
    }
    const call = new ClientCall(this.#nextId, listener, this.#initialWindowBytes);
    this.#nextId += 2;
    this.#calls.set(call.id, call);
    const block = this.#encoder.encodeConstant(headers);
    this.#output.headers(call.id, block, false, MAX_FRAME_BYTES);
    this.#needsFlush();
    return call;
  }

  send(call: ClientCall, framed: Buffer): void {
    this.#send(call, framed, false);
  }

  /** Cancels a call. Its listener gets no further callbacks. */
  cancel(call: ClientCall): void {
    if (!this.#calls.delete(call.id)) return;
    this.#output.resetStream(call.id, ErrorCode.CANCEL);
    this.#needsFlush();
  }

  close(): void {
    this.#calls.clear();
    this.#failure ??= 'closed';
    this.#socket.destroy();
  }

  #send(call: ClientCall, framed: Buffer, endStream: boolean): void {
    const fits =
      framed.length <= MAX_FRAME_BYTES &&
      framed.length <= this.#sendWindowBytes &&
      framed.length <= call.sendWindowBytes;
    if (fits && this.#waiting.length === 0) {
      this.#data(call, framed, 0, framed.length, endStream);
    } else {
      this.#waiting.push({ call, bytes: Buffer.from(framed), at: 0, endStream });
      this.#pump();
    }
    this.#needsFlush();
  }

  #data(call: ClientCall, bytes: Buffer, start: number, end: number, endStream: boolean): void {
    this.#sendWindowBytes -= end - start;
    call.sendWindowBytes -= end - start;
    this.#output.frameHeader(end - start, FrameType.DATA, endStream ? Flag.END_STREAM : 0, call.id);
    this.#output.bytesOf(bytes, start, end);
  }

  /** Sends queued messages as far as the flow-control windows allow. */
  #pump(): void {
    const waiting = this.#waiting;
    let kept = 0;
    for (const item of waiting) {
      while (item.at < item.bytes.length && this.#calls.has(item.call.id)) {
        const left = item.bytes.length - item.at;
        const { sendWindowBytes } = item.call;
        const bytes = Math.min(left, MAX_FRAME_BYTES, this.#sendWindowBytes, sendWindowBytes);
        if (bytes <= 0) break;
        const end = item.at + bytes;
        this.#data(item.call, item.bytes, item.at, end, item.endStream && bytes === left);
        item.at = end;
      }
      if (item.at < item.bytes.length && this.#calls.has(item.call.id)) waiting[kept++] = item;
    }
    waiting.length = kept;
  }

  #needsFlush(): void {
    if (this.#reading || this.#flushScheduled) return;
    this.#flushScheduled = true;
    setImmediate(() => {
      this.#flushScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (!this.#socket.destroyed) this.#output.flushTo(this.#socket);
  }

  #onBytes(chunk: Buffer): void {
    this.#reading = true;
    try {
      this.#reader.push(chunk);
    } catch (error) {
      this.#fail(error instanceof Error ? error.message : String(error));
    }
    this.#reading = false;
    this.#flush();
  }

  #onFrame(type: number, flags: number, id: number, bytes: Buffer, start: number, end: number) {
    switch (type) {
      case FrameType.DATA:
        this.#onData(flags, id, bytes, start, end);
        break;
      case FrameType.HEADERS:
        this.#onHeaders(flags, id, bytes, start, end);
        break;
      case FrameType.RST_STREAM:
        this.#end(id, -1, `reset with ${bytes.readUInt32BE(start)}`);
        break;
      case FrameType.SETTINGS:
        if ((flags & Flag.ACK) === 0) this.#onSettings(bytes, start, end);
        break;
      case FrameType.PING:
        if (flags & Flag.ACK) break;
        this.#output.frameHeader(8, FrameType.PING, Flag.ACK, 0);
        this.#output.bytesOf(bytes, start, end);
        break;
      case FrameType.GOAWAY:
        this.#fail(
          `GOAWAY ${bytes.readUInt32BE(start + 4)} ${bytes.toString('utf8', start + 8, end)}`,
        );
        break;
      case FrameType.WINDOW_UPDATE:
        this.#onWindowUpdate(id, bytes.readUInt32BE(start) & 0x7fff_ffff);
        break;
      case FrameType.CONTINUATION:
        throw new Error('response headers over several frames');
      default:
        break;
    }
  }

  #onData(flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    this.#receivedBytes += end - start;
    if (this.#receivedBytes > REFUND_BYTES) {
      this.#output.windowUpdate(0, this.#receivedBytes);
      this.#receivedBytes = 0;
    }
    const call = this.#calls.get(id);
    if (call === undefined) return;
    call.receivedBytes += end - start;
    if (call.receivedBytes > REFUND_BYTES) {
      this.#output.windowUpdate(id, call.receivedBytes);
      call.receivedBytes = 0;
    }
    const part = unpadded(flags, bytes, start, end);
    if (part === undefined) throw new Error('DATA with more padding than payload');
    this.#onPayload(call, bytes, part.start, part.end);
    if (flags & Flag.END_STREAM) this.#end(id, -1, 'no trailers');
  }

  #onPayload(call: ClientCall, bytes: Buffer, start: number, end: number): void {
    let at = start;
    // Nearly all messages arrive complete and are read in place.
    while (call.reader === undefined && end - at >= GRPC_PREFIX_BYTES && bytes[at] === 0) {
      const messageEnd = at + GRPC_PREFIX_BYTES + bytes.readUInt32BE(at + 1);
      if (messageEnd > end) break;
      call.listener.onMessage(bytes, at + GRPC_PREFIX_BYTES, messageEnd);
      at = messageEnd;
    }
    if (at === end) return;
    call.reader ??= new MessageReader(MAX_MESSAGE_BYTES, 'identity');
    const { reader, listener } = call;
    reader.push(bytes.subarray(at, end), (message) => {
      const opened = reader.open(message);
      listener.onMessage(opened, 0, opened.length);
    });
    if (!reader.midMessage) call.reader = undefined;
  }

  #onHeaders(flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    const part = unpadded(flags, bytes, start, end);
    if (part === undefined) throw new Error('HEADERS with more padding than payload');
    if ((flags & Flag.END_HEADERS) === 0) throw new Error('response headers over several frames');
    const at = part.start + (flags & Flag.PRIORITY ? 5 : 0);
    const { fields } = this.#decoder.decode(bytes, at, part.end);
    if ((flags & Flag.END_STREAM) === 0) return;
    let status = -1;
    let message = 'no grpc-status';
    for (const { name, value } of fields) {
      if (name === 'grpc-status') {
        status = Number(value);
        if (message === 'no grpc-status') message = '';
      } else if (name === 'grpc-message') message = value;
    }
    this.#end(id, status, message);
  }

  #onSettings(bytes: Buffer, start: number, end: number): void {
    for (let at = start; at < end; at += 6) {
      const value = bytes.readUInt32BE(at + 2);
      const setting = bytes.readUInt16BE(at);
      if (setting === Setting.INITIAL_WINDOW_SIZE) {
        const delta = value - this.#initialWindowBytes;
        this.#initialWindowBytes = value;
        for (const call of this.#calls.values()) call.sendWindowBytes += delta;
      } else if (setting === Setting.HEADER_TABLE_SIZE) this.#encoder.setPeerTableBytes(value);
    }
    this.#output.frameHeader(0, FrameType.SETTINGS, Flag.ACK, 0);
    this.#pump();
  }

  #onWindowUpdate(id: number, increment: number): void {
    if (id === 0) this.#sendWindowBytes += increment;
    else {
      const call = this.#calls.get(id);
      if (call !== undefined) call.sendWindowBytes += increment;
    }
    if (this.#waiting.length > 0) this.#pump();
  }

  #end(id: number, status: number, message: string): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    call.listener.onEnd(status, message);
  }

  #fail(reason: string): void {
    if (this.#failure !== undefined) return;
    this.#failure = reason;
    this.#socket.destroy();
    const calls = [...this.#calls.values()];
    this.#calls.clear();
    for (const { listener } of calls) listener.onEnd(-1, reason);
  }
}
