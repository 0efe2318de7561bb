import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Logger } from '../../base/logger.ts';
import type { MethodCount } from '../rpc/call-counts.ts';
import { parseTimeoutMs } from '../rpc/h2/grpc-headers.ts';
import { BufferedRequests } from '../rpc/h2/request-stream.ts';
import { handlerError } from '../rpc/handler-error.ts';
import type { CallContext, MessageSink, MethodImplementation } from '../rpc/service.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { answer } from './answer.ts';
import { protoToJson } from './json/from-proto.ts';
import type { Message } from './json/schema.ts';

/** As grpc-gateway has it: the HTTP status of each code, by its number. */
const HTTP_STATUS = [
  ...[200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401],
];
/** What a client wants a handler to see, as in `Grpc-Metadata-hasleader: true`. */
const METADATA_PREFIX = 'grpc-metadata-';

export interface JsonMethod {
  readonly count: MethodCount;
  readonly input: Message;
  readonly output: Message;
}

export interface JsonCallDeps {
  readonly logger: Logger;
  /** Streams that are open, so that a stopping server can end them. */
  readonly streams: Set<JsonCall>;
}

/** `error` is what etcd up to 3.5 calls the message, and some clients read no other. */
export function answerError(response: ServerResponse, { status, message }: RpcError): void {
  const body = JSON.stringify({ code: status, message, error: message });
  answer(response, HTTP_STATUS[status] ?? 500, body, 'application/json');
}

/** The last line of a stream, in the words of today's etcd and of those up to 3.5. */
function errorLine({ status, message }: RpcError): string {
  const error = { code: status, message, grpc_code: status, http_code: HTTP_STATUS[status] };
  return `${JSON.stringify({ error })}\n`;
}

export type UnaryMethod = Extract<MethodImplementation, { kind: 'unary' }>;
type StreamMethod = Exclude<MethodImplementation, UnaryMethod>;

/** One call of a gRPC method over HTTP/1.1. Its requests are whole and encoded when it begins. */
export class JsonCall implements CallContext {
  readonly #deps: JsonCallDeps;
  readonly #method: JsonMethod;
  /** Not the request itself: its connection may already have the next one while a handler still ends. */
  readonly #headers: IncomingHttpHeaders;
  readonly #socket: Socket;
  readonly #response: ServerResponse;
  /** The same, if the answer is a stream. */
  #stream: ServerResponse | undefined;
  #abort: AbortController | undefined;
  #aborted = false;
  #open = true;
  #timer: NodeJS.Timeout | undefined;
  deadline: number | undefined;

  constructor(
    deps: JsonCallDeps,
    method: JsonMethod,
    request: IncomingMessage,
    response: ServerResponse,
  ) {
    this.#deps = deps;
    this.#method = method;
    this.#headers = request.headers;
    this.#socket = request.socket;
    this.#response = response;
  }

  readonly metadata = {
    get: (name: string): string | undefined => {
      const headers = this.#headers;
      const value = headers[METADATA_PREFIX + name];
      if (value === undefined && name === 'authorization') return headers.authorization;
      return Array.isArray(value) ? value[0] : value;
    },
  };

  get peer(): string {
    const { remoteAddress, remotePort } = this.#socket;
    return `${remoteAddress}:${remotePort}`;
  }

  get aborted(): boolean {
    return this.#aborted;
  }

  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      this.#abort = new AbortController();
      if (this.#aborted) this.#abort.abort();
    }
    return this.#abort.signal;
  }

  /** Of a method with one answer. Throws RpcError for a deadline that cannot be read. */
  run(method: UnaryMethod, request: Buffer): void {
    this.#begin([request]);
    method.invoke(request, this).then(
      (message) => this.#respond(message),
      (error: unknown) => this.#fail(error),
    );
  }

  /** The same for any number of answers. */
  stream(method: StreamMethod, requests: readonly Buffer[], response: ServerResponse): void {
    this.#begin(requests);
    this.#stream = response;
    this.#deps.streams.add(this);
    const ended =
      method.kind === 'serverStream'
        ? method.invoke(requests[0] as Buffer, this.#sink(response), this)
        : method.invoke(this.#buffered(requests), this.#sink(response), this);
    ended.then(
      () => {
        if (this.#end(RpcStatus.OK)) response.end();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  #begin(requests: readonly Buffer[]): void {
    const { count } = this.#method;
    this.#setDeadline(this.#headers['grpc-timeout']);
    count.started++;
    count.received += requests.length;
    for (const { length } of requests) count.receivedBytes += length;
    this.#response.once('close', () => this.#end(RpcStatus.CANCELLED));
  }

  /** Ends the call from outside; its handler sees the signal. */
  end(error: RpcError): void {
    if (!this.#end(error.status)) return;
    const stream = this.#stream;
    if (stream === undefined) answerError(this.#response, error);
    else if (stream.headersSent) stream.end(errorLine(error));
    else answer(stream, HTTP_STATUS[error.status] ?? 500, errorLine(error), 'application/json');
    this.#abort?.abort(error);
  }

  #setDeadline(timeout: string | string[] | undefined): void {
    if (typeof timeout !== 'string') return;
    const timeoutMs = parseTimeoutMs(timeout);
    this.deadline = Date.now() + timeoutMs;
    this.#timer = setTimeout(
      () => this.end(new RpcError(RpcStatus.DEADLINE_EXCEEDED, 'context deadline exceeded')),
      Math.min(timeoutMs, 2 ** 31 - 1),
    );
  }

  #respond(message: Buffer): void {
    if (!this.#end(RpcStatus.OK)) return;
    this.#countSent(message);
    const json = protoToJson(this.#method.output, message);
    answer(this.#response, 200, json, 'application/json');
  }

  #fail(error: unknown): void {
    const { path } = this.#method.count.method;
    this.end(handlerError(this.#deps.logger, path, error, this.#aborted));
  }

  #buffered(requests: readonly Buffer[]): BufferedRequests {
    const stream = new BufferedRequests({
      context: this,
      open: (message) => message as Buffer,
      releaseCredit: () => {},
      fail: (error) => this.#fail(error),
    });
    for (const request of requests) stream.push(request);
    stream.end();
    return stream;
  }

  #sink(response: ServerResponse): MessageSink {
    const write = (message: Buffer): boolean => {
      if (!this.#open) return true;
      this.#countSent(message);
      if (!response.headersSent) response.writeHead(200, { 'content-type': 'application/json' });
      return response.write(`{"result":${protoToJson(this.#method.output, message)}}\n`);
    };
    return {
      write,
      writeCopy: write,
      onDrain: (listener) => {
        response.on('drain', listener);
      },
    };
  }

  #countSent({ length }: Buffer): void {
    this.#method.count.sent++;
    this.#method.count.sentBytes += length;
  }

  /** False: it had ended before. */
  #end(status: RpcStatus): boolean {
    if (!this.#open) return false;
    this.#open = false;
    clearTimeout(this.#timer);
    this.#deps.streams.delete(this);
    const { ended } = this.#method.count;
    ended[status] = (ended[status] as number) + 1;
    if (status !== RpcStatus.OK) {
      this.#aborted = true;
      if (status === RpcStatus.CANCELLED) this.#abort?.abort();
    }
    return true;
  }
}
