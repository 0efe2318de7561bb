/**
 * An HTTP/2 proxy behind a `Cable`. It sees each gRPC request, so that a fault can start exactly at one. With TLS, it
 * only forwards bytes.
 */

import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
  performServerHandshake,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setImmediate as nextTick, setTimeout as sleep } from 'node:timers/promises';
import { Cable } from '#services/testing/cable.ts';
import { forwardEncrypted } from './encrypted-link.ts';

const DUPLEX_METHODS = ['Watch', 'LeaseKeepAlive'];
/** Stands for the method of a request that the relay cannot read. */
export const ENCRYPTED = 'encrypted data';
const WINDOW_BYTES = 4 * 1024 * 1024;

/** A unary request, or one message of a duplex stream. */
export interface Request {
  relay: Relay;
  /** The URL of the member that receives it. */
  target: string;
  method: string;
  body: Buffer;
  isDuplex: boolean;
  connectedAtMs: number;
  /** Responds with an HTTP error, or resets the stream if its response has started. */
  reject(status: number): void;
  reset(): void;
  /** Retires the connection gracefully, which refuses the requests that have not been forwarded. */
  goAway(): void;
}

/** The request waits for `before`, and its response waits for `after`. */
export interface Gate {
  before?: () => Promise<void>;
  after?: () => Promise<void>;
}

export interface RelayOptions {
  port: number;
  /** Returns the URL for a new connection, or null if no server is reachable. */
  target(): string | null;
  intercept(request: Request): Gate | undefined;
  /** Rewrites the addresses in a member list, so that the client does not bypass the relay. */
  rewriteMembers(response: Buffer): Buffer;
  latencyMs: number;
  maxStreams: number;
  hasTls?: boolean;
}

interface Connection {
  target: string;
  socket: Socket;
  session: ServerHttp2Session;
  upstream: ClientHttp2Session;
  connectedAtMs: number;
  lastForwardedId: number;
  isRetired: boolean;
}

/**
 * Node calls HTTP/2 listeners from inside nghttp2, which corrupts its memory if they close a stream or a session. So the
 * relay acts only in the next event-loop tick.
 */
function defer(listener: () => void): () => void {
  return () => void setImmediate(listener);
}

export class Relay {
  readonly options: RelayOptions;
  readonly url: string;
  readonly cable: Cable;
  /** Returns the HTTP status with which to reject a request, or null to forward it. */
  statusFor: (request: Request) => number | null = () => null;
  /** The tokens that requests have carried. The server receives an unknown token in place of an expired one. */
  readonly tokens = new Map<string, 'valid' | 'expired'>();
  readonly calls = new Set<Call>();
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));

  private constructor(options: RelayOptions) {
    this.options = options;
    this.url = `${options.hasTls ? 'https' : 'http'}://127.0.0.1:${options.port}`;
    this.cable = new Cable(this.url, { noDelay: true });
  }

  static async open(options: RelayOptions): Promise<Relay> {
    const relay = new Relay(options);
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    relay.cable.redirect(`http://127.0.0.1:${(relay.#server.address() as AddressInfo).port}`);
    await relay.cable.open(options.port);
    return relay;
  }

  /** The watches and keep-alives that are open, each of which is a stream on the server. */
  get streams(): Call[] {
    return [...this.calls].filter(({ isDuplex }) => isDuplex);
  }

  expireTokens(): void {
    for (const token of this.tokens.keys()) this.tokens.set(token, 'expired');
  }

  /** Closes the connections behind the cable, as a server that exits does. */
  disconnect(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.cable.close();
    this.#server.close();
    this.disconnect();
  }

  #accept(socket: Socket): void {
    socket.on('error', () => {});
    const target = this.options.target();
    if (target === null) {
      socket.destroy();
      return;
    }
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    if (this.options.hasTls) this.#forwardBytes(socket, target);
    else this.#forwardCalls(socket, target);
  }

  #forwardBytes(socket: Socket, target: string): void {
    const fail = (): never => {
      throw new Error('this fault needs a relay that reads requests');
    };
    const request = {
      relay: this,
      target,
      method: ENCRYPTED,
      isDuplex: false,
      connectedAtMs: Date.now(),
    };
    forwardEncrypted(socket, {
      target,
      latencyMs: this.options.latencyMs,
      intercept: (body) =>
        this.options.intercept({ ...request, body, reject: fail, reset: fail, goAway: fail }),
    });
  }

  #forwardCalls(socket: Socket, target: string): void {
    const settings = { initialWindowSize: WINDOW_BYTES };
    const upstream = connect(target, { settings }).on('error', () => {});
    const session = performServerHandshake(socket, {
      settings: { ...settings, maxConcurrentStreams: this.options.maxStreams },
    }).on('error', () => {});
    const state = { connectedAtMs: Date.now(), lastForwardedId: 0, isRetired: false };
    const connection = { target, socket, session, upstream, ...state };
    upstream.once(
      'close',
      defer(() => socket.destroy()),
    );
    session.once(
      'close',
      defer(() => socket.destroySoon()),
    );
    socket.once(
      'close',
      defer(() => upstream.destroy()),
    );
    session.on('stream', (stream, headers) => new Call(this, connection, stream, headers));
  }
}

/** Forwards one HTTP/2 stream. Each direction is a queue, so a gate delays what follows it without reordering. */
class Call {
  readonly method: string;
  readonly isDuplex: boolean;
  readonly #relay: Relay;
  readonly #connection: Connection;
  readonly #stream: ServerHttp2Stream;
  readonly #headers: IncomingHttpHeaders;
  readonly #id: number;
  #upstream: ClientHttp2Stream | undefined;
  #requests = Promise.resolve();
  #responses = Promise.resolve();
  #afterResponse: Gate['after'];
  #isOver = false;

  constructor(
    relay: Relay,
    connection: Connection,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
  ) {
    this.method = headers[':path']?.split('/').at(-1) ?? '';
    this.isDuplex = DUPLEX_METHODS.includes(this.method);
    this.#relay = relay;
    this.#connection = connection;
    this.#stream = stream;
    this.#headers = headers;
    this.#id = stream.id ?? 0;
    relay.calls.add(this);
    const chunks: Buffer[] = [];
    stream.on('error', () => {});
    stream.on('data', (chunk: Buffer) => (this.isDuplex ? this.#send(chunk) : chunks.push(chunk)));
    stream.on('end', () => {
      if (!this.isDuplex && !stream.aborted) this.#send(Buffer.concat(chunks));
      this.#requests = this.#requests.then(() => nextTick()).then(() => void this.#upstream?.end());
    });
    stream.on('close', () => this.#finish());
  }

  reset(): void {
    this.#finish();
    // Unlike `close`, this sends no trailers first, which would end the call normally.
    this.#stream.destroy(new Error('reset by the relay'));
  }

  reject(status: number): void {
    if (this.#isOver || this.#stream.destroyed || this.#stream.closed) return;
    if (this.#stream.headersSent) {
      this.reset();
      return;
    }
    this.#finish();
    this.#stream.respond({ ':status': status, 'content-type': 'text/html' });
    this.#stream.end(
      `<html><body>${status}</body></html>`,
      defer(() => this.#stream.close()),
    );
  }

  #finish(): void {
    this.#isOver = true;
    this.#relay.calls.delete(this);
    setImmediate(() => this.#upstream?.close(constants.NGHTTP2_CANCEL));
  }

  #goAway(): void {
    const { session, lastForwardedId, isRetired } = this.#connection;
    if (isRetired || session.destroyed) return;
    this.#connection.isRetired = true;
    // Node reads an ID of 0 as "all streams so far", and the first stream has the ID 1.
    this.#connection.lastForwardedId = Math.max(1, lastForwardedId);
    session.goaway(constants.NGHTTP2_NO_ERROR, this.#connection.lastForwardedId);
    session.close();
  }

  #send(body: Buffer): void {
    const request: Request = {
      relay: this.#relay,
      target: this.#connection.target,
      method: this.method,
      body,
      isDuplex: this.isDuplex,
      connectedAtMs: this.#connection.connectedAtMs,
      reject: (status) => this.reject(status),
      reset: () => this.reset(),
      goAway: () => this.#goAway(),
    };
    this.#requests = this.#requests.then(async () => {
      await nextTick();
      if (!this.#mayForward()) return;
      const gate = this.#relay.options.intercept(request);
      await gate?.before?.().then(() => nextTick());
      const status = this.#relay.statusFor(request);
      if (status !== null) this.reject(status);
      if (!this.#mayForward()) return;
      this.#afterResponse ??= gate?.after;
      this.#upstream ??= this.#openUpstream();
      this.#upstream.write(body);
    });
  }

  #mayForward(): boolean {
    const { socket, upstream, isRetired, lastForwardedId } = this.#connection;
    const isRefused = isRetired && this.#id > lastForwardedId;
    const isClosed = socket.destroyed || upstream.destroyed || upstream.closed;
    return (
      !this.#isOver &&
      !isRefused &&
      !isClosed &&
      !this.#upstream?.closed &&
      !this.#upstream?.destroyed
    );
  }

  #openUpstream(): ClientHttp2Stream {
    const connection = this.#connection;
    connection.lastForwardedId = Math.max(connection.lastForwardedId, this.#id);
    const upstream = connection.upstream.request(this.#withToken()).on('error', () => {});
    const stream = this.#stream;
    let trailers: IncomingHttpHeaders | undefined;
    let chunkCount = 0;
    upstream.on('response', (head) => {
      const endStream = 'grpc-status' in head;
      if (endStream) trailers = head;
      // A fault waits until a part of a snapshot has arrived, so that it leaves a partial file.
      this.#respond(this.method !== 'Snapshot', () => {
        stream.respond(head, { endStream, waitForTrailers: !endStream });
      });
    });
    upstream.on('data', (chunk: Buffer) => {
      const isMemberList = this.method === 'MemberList';
      const body = isMemberList ? this.#relay.options.rewriteMembers(chunk) : chunk;
      this.#respond(chunkCount++ > 0 || this.isDuplex, () => stream.write(body));
    });
    upstream.on('trailers', (received) => {
      trailers = received;
    });
    const end = (): void => this.#respond(false, () => this.#end(trailers));
    upstream.once('end', end).once('close', end);
    return upstream;
  }

  #end(trailers: IncomingHttpHeaders | undefined): void {
    const stream = this.#stream;
    if (trailers === undefined) {
      // If the server has exited, the entire connection closes instead.
      if (!this.#connection.upstream.destroyed) this.reset();
      return;
    }
    this.#finish();
    if (stream.writableEnded) stream.close();
    else stream.once('wantTrailers', () => stream.sendTrailers(trailers)).end();
  }

  #respond(isGated: boolean, deliver: () => void): void {
    const dueAtMs = Date.now() + this.#relay.options.latencyMs;
    const after = isGated ? this.#afterResponse : undefined;
    if (isGated) this.#afterResponse = undefined;
    this.#responses = this.#responses.then(async () => {
      await nextTick();
      await after?.().then(() => nextTick());
      if (dueAtMs > Date.now()) await sleep(dueAtMs - Date.now());
      if (!this.#isOver && !this.#stream.destroyed && !this.#stream.closed) deliver();
    });
  }

  #withToken(): IncomingHttpHeaders {
    const { token } = this.#headers;
    if (typeof token !== 'string') return this.#headers;
    const { tokens } = this.#relay;
    if (!tokens.has(token)) tokens.set(token, 'valid');
    if (tokens.get(token) === 'valid') return this.#headers;
    return { ...this.#headers, token: token.replace(/^.{7}/, 'expired') };
  }
}
