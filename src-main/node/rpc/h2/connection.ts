import type { Socket } from 'node:net';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { AbuseGuards } from './abuse.ts';
import { BANDWIDTH_PROBE, BandwidthProbe } from './bandwidth-probe.ts';
import { DEFAULT_WINDOW_BYTES, ReceiveWindow } from './flow.ts';
import { checkFrame, protocolError } from './frame-check.ts';
import {
  ConnectionError,
  ErrorCode,
  Flag,
  FrameReader,
  FrameType,
  StreamError,
  unpadded,
} from './frames.ts';
import { HeaderBlock } from './header-block.ts';
import { HpackDecoder } from './hpack/decoder.ts';
import type { HeaderField } from './hpack/static-table.ts';
import { Keepalive, type KeepaliveTimes } from './keepalive.ts';
import * as limits from './limits.ts';
import { LingeringClose } from './lingering-close.ts';
import { PeerSettings, serverSettings } from './peer-settings.ts';
import { PingPolicy } from './ping-policy.ts';
import { ReadPace } from './read-pace.ts';
import { Sender } from './sender.ts';
import { H2Stream } from './stream.ts';
import { StreamTable } from './stream-table.ts';
import { Unsent } from './unsent.ts';

const PING_PAYLOAD = Buffer.alloc(8);

export interface ConnectionOptions {
  readonly logger: Logger;
  /** The maximum number of concurrent calls. The limit is announced to the client, and excess streams are refused. */
  readonly maxStreams: number;
  /** The common name of the client's certificate, if it was verified. */
  readonly commonName?: string | undefined;
  /** Handles a new request and sets the stream's listener. Throws StreamError if the request is malformed. */
  readonly onRequest: (stream: H2Stream, fields: readonly HeaderField[]) => void;
  /** Schedules the connection's `flush` for the end of this event-loop tick. */
  readonly schedule: (connection: H2Connection) => void;
  readonly onClose: (connection: H2Connection) => void;
  /** Called when the connection is closed for a protocol violation. */
  readonly onOffence?: () => void;
  /** The total for all connections of the server. */
  readonly unsent?: Unsent;
  /** Default: PREFACE_TIMEOUT_MS. */
  readonly prefaceTimeoutMs?: number;
  /** Without it, a silent client is never pinged. */
  readonly keepalive?: KeepaliveTimes | undefined;
  /** See RpcServerOptions for these two. */
  readonly keepsSilent?: (() => boolean) | undefined;
  readonly minPingIntervalMs?: number | undefined;
}

/** The server side of one HTTP/2 connection (RFC 9113). It is independent of gRPC. */
export class H2Connection {
  readonly unsent: Unsent;
  readonly commonName: string | undefined;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #peer: string;
  readonly #reader: FrameReader;
  readonly #decoder: HpackDecoder;
  readonly #sender: Sender;
  readonly #settings = new PeerSettings();
  readonly #receiveWindow = new ReceiveWindow(limits.CONNECTION_RECEIVE_WINDOW_BYTES);
  readonly #guards = new AbuseGuards();
  readonly #streams = new StreamTable();
  readonly #keepalive: Keepalive;
  /** The bytes that streaming responses have queued since the last flush. */
  #streamedBytes = 0;
  /** The bytes received since the last flush. */
  #readBytes = 0;
  readonly #pace = new ReadPace(() => this.#needsFlush());
  #block: HeaderBlock | undefined;
  #settingsSeen = false;
  readonly #closing: LingeringClose;
  #flushScheduled = false;
  /** The timeout for the client preface. */
  #timer: NodeJS.Timeout;
  readonly #probe = new BandwidthProbe(() => this.#ping(Flag.ACK, BANDWIDTH_PROBE));
  readonly #pingPolicy: PingPolicy | undefined;

  constructor(socket: Socket, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#closing = new LingeringClose(socket);
    this.unsent = new Unsent(options.unsent);
    this.commonName = options.commonName;
    this.#peer = `${socket.remoteAddress ?? 'unknown'}:${socket.remotePort ?? 0}`;
    this.#decoder = new HpackDecoder(limits.HEADER_TABLE_BYTES, limits.MAX_HEADER_LIST_BYTES);
    const { minPingIntervalMs } = options;
    this.#pingPolicy =
      minPingIntervalMs === undefined ? undefined : new PingPolicy(minPingIntervalMs);
    this.#sender = new Sender(socket, {
      needsFlush: () => this.#needsFlush(),
      onDataSent: (bytes) => {
        this.#guards.payloadMoved();
        this.#probe.onDataSent(bytes);
        this.#pingPolicy?.onResponse();
      },
      onResponseSent: (stream) => this.#onResponseSent(stream),
    });
    this.#reader = new FrameReader(
      (type, flags, id, bytes, start, end) => this.#onFrame(type, flags, id, bytes, start, end),
      limits.MAX_FRAME_BYTES,
    );
    this.#keepalive = new Keepalive(
      options.keepalive,
      () => this.#ping(0, PING_PAYLOAD),
      () => socket.destroy(),
      options.keepsSilent,
    );
    this.#timer = setTimeout(
      () => this.#fail(ErrorCode.SETTINGS_TIMEOUT, 'no preface'),
      options.prefaceTimeoutMs ?? limits.PREFACE_TIMEOUT_MS,
    );
    this.#start();
  }

  #start(): void {
    const { output } = this.#sender;
    output.settings(serverSettings(this.#options.maxStreams));
    output.windowUpdate(0, limits.CONNECTION_RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES);
    this.#needsFlush();
    const socket = this.#socket;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, limits.TCP_KEEPALIVE_DELAY_MS);
    socket.on('drain', () => {
      this.#keepalive.beat();
      this.#needsFlush();
    });
    socket.on('close', () => this.#onClose());
    socket.on('data', (chunk: Buffer) => this.#onBytes(chunk));
    socket.resume();
  }

  /** Sends the output of this event-loop tick. The scheduler calls it once per `schedule`. */
  flush(): void {
    this.#flushScheduled = false;
    this.#streamedBytes = 0;
    this.#readBytes = 0;
    if (this.#socket.destroyed || this.#socket.writableEnded) return;
    this.#sender.flush();
    this.#probe.releaseIfDue();
    this.#pace.startTick();
    if (this.#reader.isPaused && !this.#pace.isPaused) this.#read(() => this.#reader.resume());
    if (this.#closing.begun) return;
    const isFull = this.#socket.writableLength > limits.MAX_UNREAD_RESPONSE_BYTES;
    if (isFull || this.#reader.isPaused || this.#pace.isPaused) this.#socket.pause();
    else if (this.#socket.isPaused()) this.#socket.resume();
    if (this.#streams.closedToNew && this.#streams.size === 0) this.#end(false);
  }

  /** Stops accepting streams, and closes the connection when the open ones have finished. */
  shutdown(): void {
    if (this.#streams.closedToNew) return;
    this.#streams.closedToNew = true;
    this.#sender.output.goAway(this.#streams.lastId, ErrorCode.NO_ERROR, 'server is shutting down');
    this.#needsFlush();
  }

  schedule(stream: H2Stream, queuedBytes = 0): void {
    this.#sender.schedule(stream);
    this.#streamedBytes += queuedBytes;
    if (this.#streamedBytes < limits.EARLY_FLUSH_BYTES) return;
    this.#streamedBytes = 0;
    this.#sender.flushEarly();
  }

  writeNow(stream: H2Stream, message: Buffer): boolean {
    if (!this.#sender.writeNow(stream, message)) return false;
    this.#needsFlush();
    return true;
  }

  hold(bytes: number): void {
    this.#pace.hold(bytes);
  }

  releaseCredit(stream: H2Stream, bytes: number): void {
    const increment = stream.receiveWindow.release(bytes);
    if (increment === 0) return;
    this.#sender.output.windowUpdate(stream.id, increment);
    this.#needsFlush();
  }

  #needsFlush(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    this.#options.schedule(this);
  }

  #onBytes(chunk: Buffer): void {
    if (this.#closing.begun) {
      this.#closing.onBytes(chunk.length);
      return;
    }
    this.#keepalive.beat();
    // A full chunk means that more data is waiting. Node would read up to 32 such chunks in one event-loop tick before
    // it serves another socket. TLS delivers smaller pieces, so the bytes are summed.
    this.#readBytes += chunk.length;
    if (this.#readBytes >= limits.READ_CHUNK_BYTES) {
      this.#socket.pause();
      this.#pace.onFullChunk();
      this.#needsFlush();
    }
    this.#read(() => this.#reader.push(chunk));
  }

  #read(read: () => void): void {
    try {
      read();
    } catch (error) {
      if (error instanceof ConnectionError) {
        this.#options.onOffence?.();
        this.#fail(error.code, error.message);
        return;
      }
      this.#options.logger.error('internal error on an HTTP/2 connection', {
        peer: this.#peer,
        error: errorMessage(error),
        stack: error instanceof Error ? error.stack : undefined,
      });
      this.#fail(ErrorCode.INTERNAL_ERROR, 'internal error');
    }
  }

  #onFrame(
    type: number,
    flags: number,
    id: number,
    bytes: Buffer,
    start: number,
    end: number,
  ): void {
    if (this.#closing.begun) return;
    try {
      this.#dispatch(type, flags, id, bytes, start, end);
    } catch (error) {
      if (!(error instanceof StreamError)) throw error;
      this.#onRefusal();
      this.#options.logger.debug('a stream was reset', {
        peer: this.#peer,
        stream: error.streamId,
        reason: error.message,
      });
      this.#sender.output.resetStream(error.streamId, error.code);
      this.#needsFlush();
      const stream = this.#streams.get(error.streamId);
      if (stream) this.#streams.abort(stream);
    }
  }

  #dispatch(
    type: number,
    flags: number,
    id: number,
    bytes: Buffer,
    start: number,
    end: number,
  ): void {
    checkFrame(type, flags, id, end - start);
    if (this.#block && (type !== FrameType.CONTINUATION || id !== this.#block.streamId)) {
      throw protocolError('a frame in the middle of a header block');
    }
    if (!this.#settingsSeen && (type !== FrameType.SETTINGS || flags & Flag.ACK)) {
      throw protocolError('the first frame is not SETTINGS');
    }
    switch (type) {
      case FrameType.DATA:
        this.#onDataFrame(flags, id, bytes, start, end);
        break;
      case FrameType.HEADERS:
        this.#onHeadersFrame(flags, id, bytes, start, end);
        break;
      case FrameType.CONTINUATION:
        this.#onContinuation(flags, bytes, start, end);
        break;
      case FrameType.RST_STREAM:
        this.#onReset(id);
        break;
      case FrameType.SETTINGS:
        this.#onSettings(flags, bytes, start, end);
        break;
      case FrameType.PING:
        this.#onPing(flags, bytes, start, end);
        break;
      case FrameType.WINDOW_UPDATE:
        this.#onWindowUpdate(id, bytes.readUInt32BE(start) & 0x7fff_ffff);
        break;
      default:
        // PRIORITY is deprecated, a client's GOAWAY only announces that it will close after its responses, and unknown
        // types are extensions that must be ignored (RFC 9113, 4.1).
        this.#guards.control();
    }
  }

  #onDataFrame(flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    const frameBytes = end - start;
    if (!this.#receiveWindow.receive(frameBytes)) {
      throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, 'the window is exceeded');
    }
    // The stream windows already bound buffered data. Withholding connection credit too could deadlock partly sent
    // messages.
    const increment = this.#receiveWindow.release(frameBytes);
    if (increment > 0) {
      this.#sender.output.windowUpdate(0, increment);
      this.#needsFlush();
    }
    const data = unpadded(flags, bytes, start, end);
    if (!data) throw protocolError('DATA with more padding than payload');
    const stream = this.#streams.get(id);
    if (!stream) {
      this.#onLateFrame(id);
      return;
    }
    if (stream.remoteClosed) {
      throw new StreamError(id, ErrorCode.STREAM_CLOSED, 'DATA after END_STREAM');
    }
    if (!stream.receiveWindow.receive(frameBytes)) {
      // This is a connection error, because a misbehaving client could otherwise continue on the next stream.
      throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, "a stream's window is exceeded");
    }
    const dataBytes = data.end - data.start;
    const endStream = (flags & Flag.END_STREAM) !== 0;
    if (dataBytes > 0) this.#guards.payloadMoved();
    else if (!endStream) this.#guards.control();
    if (frameBytes > dataBytes) this.releaseCredit(stream, frameBytes - dataBytes);
    if (endStream) stream.remoteClosed = true;
    if (dataBytes > 0 && !stream.ended) {
      stream.listener?.onData(bytes.subarray(data.start, data.end));
      if (stream.isRefused) this.#onRefusal();
    }
    if (endStream && !stream.closed) stream.listener?.onEnd();
  }

  #onHeadersFrame(flags: number, id: number, bytes: Buffer, start: number, end: number): void {
    const part = unpadded(flags, bytes, start, end);
    const at = (part?.start ?? 0) + (flags & Flag.PRIORITY ? 5 : 0);
    if (!part || at > part.end) throw protocolError('HEADERS with more padding than payload');
    const endStream = (flags & Flag.END_STREAM) !== 0;
    if (flags & Flag.END_HEADERS) {
      this.#onHeaders(id, endStream, bytes, at, part.end);
      return;
    }
    this.#block = new HeaderBlock(id, endStream);
    this.#block.append(bytes, at, part.end);
  }

  #onContinuation(flags: number, bytes: Buffer, start: number, end: number): void {
    const block = this.#block;
    if (!block) throw protocolError('CONTINUATION without HEADERS');
    block.append(bytes, start, end);
    if ((flags & Flag.END_HEADERS) === 0) return;
    this.#block = undefined;
    const whole = block.bytes();
    this.#onHeaders(block.streamId, block.endStream, whole, 0, whole.length);
  }

  #onHeaders(id: number, endStream: boolean, bytes: Buffer, start: number, end: number): void {
    // Decode the block even if the stream is refused, because the next block depends on the same HPACK table.
    const { fields, truncated } = this.#decoder.decode(bytes, start, end);
    const known = this.#streams.get(id);
    if (known) {
      if (known.remoteClosed) {
        throw new StreamError(id, ErrorCode.STREAM_CLOSED, 'HEADERS after END_STREAM');
      }
      if (!endStream) {
        throw new StreamError(id, ErrorCode.PROTOCOL_ERROR, 'trailers without END_STREAM');
      }
      known.remoteClosed = true;
      known.listener?.onEnd();
      return;
    }
    if (id <= this.#streams.lastId) {
      this.#onLateFrame(id);
      return;
    }
    // GOAWAY has notified the client that later streams are not processed, so it will retry them.
    if (this.#streams.closedToNew) {
      this.#guards.control();
      return;
    }
    this.#streams.lastId = id;
    if (this.#streams.size >= this.#options.maxStreams) {
      throw new StreamError(id, ErrorCode.REFUSED_STREAM, 'too many streams');
    }
    if (truncated) {
      throw new StreamError(id, ErrorCode.ENHANCE_YOUR_CALM, 'the header list is too large');
    }
    const stream = new H2Stream(id, this.#peer, this.#settings.initialWindowBytes, this);
    stream.remoteClosed = endStream;
    this.#streams.add(stream);
    this.#options.onRequest(stream, fields);
    if (stream.isRefused) this.#onRefusal();
    if (endStream && !stream.closed) stream.listener?.onEnd();
  }

  /** Handles a call that had to be rejected before its request was complete. */
  #onRefusal(): void {
    this.#guards.refusal();
    if (this.#pace.onRefusal()) this.#pauseReader();
  }

  /** Stops parsing the data that has already been read. `flush` resumes it. */
  #pauseReader(): void {
    this.#reader.pause();
    this.#needsFlush();
  }

  #onReset(id: number): void {
    this.#streams.requireKnown(id);
    this.#guards.reset();
    if (this.#pace.onReset()) this.#pauseReader();
    const stream = this.#streams.get(id);
    if (!stream) return;
    this.#streams.abort(stream);
  }

  #onSettings(flags: number, bytes: Buffer, start: number, end: number): void {
    this.#guards.control();
    if (flags & Flag.ACK) return;
    const { windowDelta, headerTableBytes } = this.#settings.apply(bytes, start, end);
    if (headerTableBytes !== undefined) this.#sender.setPeerHeaderTableBytes(headerTableBytes);
    if (windowDelta !== 0) {
      for (const stream of this.#streams.values()) {
        if (!stream.sendWindow.increase(windowDelta)) {
          throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, 'a window beyond 2^31-1');
        }
        this.#sender.schedule(stream);
      }
    }
    if (!this.#settingsSeen) {
      clearTimeout(this.#timer);
      this.#keepalive.start();
    }
    this.#settingsSeen = true;
    this.#sender.output.frameHeader(0, FrameType.SETTINGS, Flag.ACK, 0);
    this.#needsFlush();
  }

  #ping(flags: number, payload: Buffer): void {
    this.#sender.output.frameHeader(payload.length, FrameType.PING, flags, 0);
    this.#sender.output.bytesOf(payload, 0, payload.length);
    this.#needsFlush();
  }

  #onPing(flags: number, bytes: Buffer, start: number, end: number): void {
    this.#guards.control();
    if (flags & Flag.ACK) return;
    const payload = bytes.subarray(start, end);
    if (!this.#probe.take(payload)) this.#ping(Flag.ACK, payload);
    if (!this.#pingPolicy?.onPing(performance.now(), this.#streams.size > 0)) return;
    this.#options.logger.warn('disconnected a client that sends too many keepalive pings', {
      peer: this.#peer,
      openCalls: this.#streams.size,
      minIntervalMs: this.#pingPolicy.minIntervalMs,
    });
    // gRPC clients recognise this text, and double their keepalive interval.
    this.#fail(ErrorCode.ENHANCE_YOUR_CALM, 'too_many_pings');
  }

  #onWindowUpdate(id: number, increment: number): void {
    if (id === 0) {
      if (increment === 0) throw protocolError('WINDOW_UPDATE with a zero increment');
      if (!this.#sender.window.increase(increment)) {
        throw new ConnectionError(ErrorCode.FLOW_CONTROL_ERROR, 'a window beyond 2^31-1');
      }
      this.#needsFlush();
      return;
    }
    const stream = this.#streams.get(id);
    if (!stream) {
      this.#onLateFrame(id);
      return;
    }
    if (increment === 0) {
      throw new StreamError(id, ErrorCode.PROTOCOL_ERROR, 'WINDOW_UPDATE with a zero increment');
    }
    if (!stream.sendWindow.increase(increment)) {
      throw new StreamError(id, ErrorCode.FLOW_CONTROL_ERROR, 'a window beyond 2^31-1');
    }
    if (stream.queuedBytes > 0) this.#sender.schedule(stream);
  }

  /** Handles a frame for a closed stream, which is normal when it crosses a reset or a response. */
  #onLateFrame(id: number): void {
    this.#streams.requireKnown(id);
    this.#guards.control();
  }

  #onResponseSent(stream: H2Stream): void {
    this.#pingPolicy?.onResponse();
    this.#streams.remove(stream);
    // Asks a client that is still sending to stop, without failing the response (RFC 9113, 8.1).
    if (!stream.remoteClosed) this.#sender.output.resetStream(stream.id, ErrorCode.NO_ERROR);
    else this.#guards.callFinished();
  }

  /** Closes the connection with a connection error (RFC 9113, 5.4.1). */
  #fail(code: ErrorCode, message: string): void {
    this.#options.logger.debug('an HTTP/2 connection was closed', {
      peer: this.#peer,
      code,
      reason: message,
    });
    this.#streams.closedToNew = true;
    this.#streams.abortAll();
    this.#sender.output.goAway(this.#streams.lastId, code, message);
    this.#sender.flush();
    this.#end(true);
  }

  #end(failed: boolean): void {
    if (this.#closing.begun) return;
    clearTimeout(this.#timer);
    this.#keepalive.stop();
    this.#probe.stop();
    this.#closing.begin(failed);
  }

  #onClose(): void {
    this.#closing.end();
    clearTimeout(this.#timer);
    this.#keepalive.stop();
    this.#probe.stop();
    this.#streams.abortAll();
    this.#options.onClose(this);
  }
}
