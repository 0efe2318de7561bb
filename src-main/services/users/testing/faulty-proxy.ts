/** A gRPC proxy in front of a real server. It injects a fault into chosen requests that change users or roles. */
import { once } from 'node:events';
import {
  type ClientHttp2Session,
  connect,
  constants,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';

/** `ignored`: the proxy acknowledges the request without forwarding it. */
export type Fault = 'ignored' | 'lost request' | 'lost response';

const AUTH_WRITE = /^\/etcdserverpb\.Auth\/(?!Authenticate|AuthStatus|\w+(Get|List)$)/;
const GRPC = { ':status': 200, 'content-type': 'application/grpc' };
const UNAVAILABLE = { ...GRPC, 'grpc-status': '14', 'grpc-message': 'Connection dropped' };
const EMPTY_MESSAGE = Buffer.alloc(5);

export class FaultyProxy {
  /** Runs before each auth write, which it numbers from 0. */
  #beforeWrite: (index: number) => Fault | undefined | Promise<Fault | undefined> = () => undefined;
  #writes = 0;
  readonly #server = createServer();
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #upstream: ClientHttp2Session;

  private constructor(url: string) {
    this.#upstream = connect(url).on('error', () => {});
    this.#server.on('session', (session) => this.#sessions.add(session));
    this.#server.on(
      'stream',
      (stream: ServerHttp2Stream, headers) => void this.#handle(stream, headers),
    );
  }

  static async open(url: string): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(url);
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Runs `action` with the hook installed, and returns its error (or null) and the number of auth writes. */
  async during(
    action: () => Promise<unknown>,
    beforeWrite: (index: number) => Fault | undefined | Promise<Fault | undefined>,
  ): Promise<{ error: unknown; writes: number }> {
    this.#writes = 0;
    this.#beforeWrite = beforeWrite;
    const error = await action().then(
      () => null,
      (thrown: unknown) => thrown,
    );
    this.#beforeWrite = () => undefined;
    return { error, writes: this.#writes };
  }

  dispose(): void {
    for (const session of this.#sessions) session.destroy();
    this.#upstream.destroy();
    this.#server.close();
  }

  async #handle(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
    stream.on('error', () => {});
    const isWrite = AUTH_WRITE.test(headers[':path'] ?? '');
    const fault = isWrite ? await this.#beforeWrite(this.#writes++) : undefined;
    const reply = (head: IncomingHttpHeaders | typeof GRPC, body?: Buffer, trailers = {}) => {
      if (stream.destroyed) return;
      stream.resume().respond(head, { endStream: !body, waitForTrailers: Boolean(body) });
      if (body) stream.once('wantTrailers', () => stream.sendTrailers(trailers)).end(body);
    };
    if (fault === 'ignored') return reply(GRPC, EMPTY_MESSAGE, { 'grpc-status': '0' });
    if (fault === 'lost request') return reply(UNAVAILABLE);

    const request = this.#upstream.request(headers).on('error', () => stream.destroy());
    stream.on('close', () => request.close(constants.NGHTTP2_CANCEL)).pipe(request);
    if (fault === 'lost response') {
      request.resume().on('end', () => reply(UNAVAILABLE));
      return;
    }
    // Responses are piped, because the client also opens streams that never end.
    let trailers: IncomingHttpHeaders = {};
    request.on('trailers', (received) => (trailers = received));
    request.on('response', (head) => {
      if (stream.destroyed || 'grpc-status' in head) return reply(head);
      stream.respond(head, { waitForTrailers: true });
      request.pipe(stream.once('wantTrailers', () => stream.sendTrailers(trailers)));
    });
  }
}
