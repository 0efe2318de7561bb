/**
 * Controls the HTTP/2 session below a grpc-js connection. grpc-js offers only one fixed window, reports no progress
 * within a message, and drops a connection whose ping is queued behind data.
 */
import type { ClientHttp2Session, ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import { remoteMessage } from '#messages/remote.ts';
import { WatchService } from '#proto/etcd/rpc.ts';
import { INITIAL_WINDOW_BYTES, ReceiveWindow, streamWindowBytes } from './receive-window.ts';
import { CALL_ID_KEY, type CallProgress, type Flow, type Traffic } from './traffic.ts';

/** A connection is closed if it receives nothing for this long after a keepalive ping. */
const KEEPALIVE_TIMEOUT_MS = 5_000;
/** A request or response of this size counts as a transfer, and so does this much data without a gap of MAX_GAP_MS. */
const TRANSFER_BYTES = 8 * 1024;
const MAX_GAP_MS = 500;
const MIN_PROBE_INTERVAL_MS = 50;
const NEVER = Number.NEGATIVE_INFINITY;

type PingCallback = (error: Error | null, durationMs: number, payload: Buffer) => void;

/** Takes control of the session on `socket` until the socket closes. Returns null if the connection was abandoned. */
export function controlSession(socket: Socket, traffic: Traffic): Flow | null {
  const session = sessionOn(socket);
  if (socket.destroyed) return null;
  if (session === undefined) {
    warnOfMissingSession();
    return null;
  }
  const flow = new SessionFlow(session, socket, traffic);
  traffic.flows.add(flow);
  socket.once('close', () => traffic.flows.delete(flow));
  return flow;
}

let hasWarned = false;

function warnOfMissingSession(): void {
  if (hasWarned) return;
  hasWarned = true;
  process.stderr.write(`${remoteMessage('sessionNotFound', { version: process.version })}\n`);
}

/**
 * grpc-js does not expose its session. Node stores it on the socket, under a key that depends on the version.
 * Flow control, the recovery after GOAWAY and the fast list of all leases (`burst.ts`) depend on this function.
 */
export function sessionOn(socket: Socket): ClientHttp2Session | undefined {
  const isSession = (value: unknown): value is ClientHttp2Session =>
    typeof value === 'object' && value !== null && 'setLocalWindowSize' in value;
  return Reflect.ownKeys(socket)
    .map((key): unknown => Reflect.get(socket, key))
    .find(isSession);
}

/**
 * Reports a reset stream in the next event-loop tick. Node runs the listeners while nghttp2 is still closing the stream.
 * If they cancel another call or close the session, nghttp2 loops forever and the process runs out of memory.
 */
function deferReset(stream: ClientHttp2Stream): void {
  const emit = stream.emit.bind(stream);
  stream.emit = (event: string | symbol, ...args: unknown[]): boolean => {
    if (event !== 'close' || !stream.rstCode) return emit(event, ...args);
    setImmediate(emit, event, ...args);
    return true;
  };
}

/**
 * Closes a stream in the next event-loop tick. Node runs the listeners of a response while nghttp2 still uses its
 * stream. If they close that stream and another one, nghttp2 frees the first too early and corrupts the heap.
 */
function deferClose(stream: ClientHttp2Stream, socket: Socket): void {
  const close = stream.close.bind(stream);
  stream.close = (...args): void => {
    // Node itself closes the streams of a lost socket, and destroys them next.
    if (socket.destroyed) close(...args);
    else setImmediate(close, ...args);
  };
}

class SessionFlow implements Flow {
  transferAtMs = NEVER;
  responseAtMs = NEVER;
  readonly #session: ClientHttp2Session;
  readonly #socket: Socket;
  readonly #traffic: Traffic;
  readonly #sendPing: (callback: PingCallback) => boolean;
  readonly #window = new ReceiveWindow();
  /** The large requests that may still be on their way, with the time at which their last byte was written. */
  readonly #uploads = new Map<CallProgress, number>();
  #connectionWindowBytes = INITIAL_WINDOW_BYTES;
  #streamWindowBytes = INITIAL_WINDOW_BYTES;
  #isFollowingSettings = false;
  #watches = 0;
  #unaryCalls = 0;
  #clearedAtMs = NEVER;
  #receivedBytes = 0;
  #receivedAtMs = NEVER;
  /** The bytes that have arrived since the last gap or the end of the last probe. */
  #burstBytes = 0;
  #isProbing = false;
  #probedAtMs = NEVER;

  constructor(session: ClientHttp2Session, socket: Socket, traffic: Traffic) {
    this.#session = session;
    this.#socket = socket;
    this.#traffic = traffic;
    this.#sendPing = session.ping.bind(session);
    const request = session.request.bind(session);
    Object.assign(session, {
      request: ({ [CALL_ID_KEY]: callId, ...headers }: OutgoingHttpHeaders) => {
        this.#followSettings();
        const stream = request(headers);
        deferReset(stream);
        deferClose(stream, socket);
        this.#follow(stream, headers[':path'] === WatchService.watch.path);
        const progress = traffic.progressOf(String(callId));
        if (progress !== undefined) this.#followCall(stream, progress);
        return stream;
      },
      ping: (callback: PingCallback) => this.#keepAlive(callback),
    });
  }

  /** grpc-js removes all listeners of a session when it has connected, so this waits for the first call. */
  #followSettings(): void {
    if (this.#isFollowingSettings) return;
    this.#isFollowingSettings = true;
    this.#session.on('localSettings', () => this.#resizeStreams());
    this.#resizeStreams();
  }

  /** A session that is draining after GOAWAY cannot send a ping, so its streams would hold up every deadline forever. */
  get clearedAtMs(): number {
    return this.#session.closed ? Number.POSITIVE_INFINITY : this.#clearedAtMs;
  }

  get drainingSilenceMs(): number {
    if (!this.#session.closed) return 0;
    this.poll();
    return this.#nowMs() - this.#receivedAtMs;
  }

  poll(): void {
    const bytes = this.#socket.bytesRead - this.#receivedBytes;
    if (bytes <= 0 || this.#session.destroyed) return;
    const nowMs = this.#nowMs();
    if (nowMs - this.#receivedAtMs > MAX_GAP_MS) this.#burstBytes = 0;
    this.#burstBytes += bytes;
    this.#receivedBytes += bytes;
    this.#receivedAtMs = nowMs;
    // The server returns credit while it reads a request, so incoming bytes also show the progress of an upload.
    for (const [upload, writtenAtMs] of this.#uploads) {
      if (writtenAtMs < this.#clearedAtMs) this.#uploads.delete(upload);
      else upload.progressAtMs = nowMs;
    }
    const isBurst = this.#burstBytes >= TRANSFER_BYTES;
    if (isBurst || this.#isProbing || this.#uploads.size > 0) this.transferAtMs = nowMs;
    if (isBurst) this.#probe();
    this.#window.onData(bytes, nowMs);
    this.#resizeConnection();
  }

  #follow(stream: ClientHttp2Stream, isWatch: boolean): void {
    const sentAtMs = this.#nowMs();
    stream.once('response', () => this.#onResponse(sentAtMs));
    stream.on('data', () => this.poll());
    if (!isWatch) return;
    this.#watches += 1;
    this.#resizeStreams();
    stream.once('close', () => {
      this.#watches -= 1;
      this.#resizeStreams();
    });
  }

  #followCall(stream: ClientHttp2Stream, progress: CallProgress): void {
    progress.flow = this;
    this.#unaryCalls += 1;
    stream.once('close', () => {
      this.#unaryCalls -= 1;
    });
    let responseBytes = 0;
    stream.on('data', ({ length }: Buffer) => {
      responseBytes += length;
      progress.progressAtMs = this.#receivedAtMs;
      progress.isDownload = responseBytes >= TRANSFER_BYTES;
      if (progress.isDownload) this.responseAtMs = this.#receivedAtMs;
    });
    if (progress.requestBytes < TRANSFER_BYTES) return;
    // Bytes that arrived before the request are not its progress.
    this.poll();
    this.#uploads.set(progress, Number.POSITIVE_INFINITY);
    stream.once('finish', () => {
      if (this.#uploads.has(progress)) this.#uploads.set(progress, this.#nowMs());
    });
    for (const event of ['response', 'close']) {
      stream.once(event, () => this.#uploads.delete(progress));
    }
  }

  #onResponse(sentAtMs: number): void {
    this.#clearedAtMs = Math.max(this.#clearedAtMs, sentAtMs);
    this.#window.onRoundTrip(this.#nowMs() - sentAtMs);
  }

  /**
   * Measures the queue in front of a ping. etcd disconnects a client for frequent pings, except for those that follow
   * data, which its own client also uses for this purpose.
   */
  #probe(): void {
    const [sentAtMs, bytesBefore] = [this.#nowMs(), this.#receivedBytes];
    if (this.#isProbing || sentAtMs - this.#probedAtMs < MIN_PROBE_INTERVAL_MS) return;
    this.#isProbing = true;
    this.#probedAtMs = sentAtMs;
    this.#sendPing((error) => {
      this.poll();
      this.#isProbing = false;
      this.#burstBytes = 0;
      if (error !== null) return;
      this.#onResponse(sentAtMs);
      this.#window.onProbe(this.#receivedBytes - bytesBefore, this.#nowMs() - sentAtMs);
      this.#resizeConnection();
    });
  }

  /** Sends a keepalive ping of grpc-js, and closes the connection if it then falls silent. */
  #keepAlive(callback: PingCallback): boolean {
    const sentAtMs = this.#nowMs();
    this.poll();
    // grpc-js drops a draining session because it cannot send the ping. Arriving data proves as much as a ping, and a
    // unary call has its own deadline.
    const isInUse = this.#unaryCalls > 0 || sentAtMs - this.transferAtMs < KEEPALIVE_TIMEOUT_MS;
    if (this.#session.closed && isInUse) {
      process.nextTick(callback, null, 0, Buffer.alloc(0));
      return true;
    }
    const isSent = this.#sendPing((error, ...result) => {
      cancelDeadline();
      if (error === null) this.#onResponse(sentAtMs);
      callback(error, ...result);
    });
    const close = () => this.#socket.destroy();
    const cancelDeadline = this.#traffic.setDeadline(
      KEEPALIVE_TIMEOUT_MS,
      close,
      () => this.#receivedAtMs,
    );
    return isSent;
  }

  #resizeConnection(): void {
    const { sizeBytes } = this.#window;
    if (sizeBytes === this.#connectionWindowBytes || this.#session.destroyed) return;
    this.#connectionWindowBytes = sizeBytes;
    this.#session.setLocalWindowSize(sizeBytes);
  }

  /**
   * Sends one SETTINGS frame at a time, counting the session's first. etcd's TLS listener acknowledges two frames only
   * once, after which Node would enforce an older window than the server uses.
   */
  #resizeStreams(): void {
    const initialWindowSize = streamWindowBytes(this.#watches);
    const { connecting, pendingSettingsAck, closed, destroyed } = this.#session;
    const isBusy = connecting || pendingSettingsAck || closed || destroyed;
    if (isBusy || initialWindowSize === this.#streamWindowBytes) return;
    this.#streamWindowBytes = initialWindowSize;
    this.#session.settings({ initialWindowSize });
  }

  #nowMs(): number {
    return this.#traffic.clock.nowMs();
  }
}
