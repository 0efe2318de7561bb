import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '#base/logger.ts';
import { Pacer } from '../mvcc/pacer.ts';
import { type CallEnd, endCall, type MethodCount } from '../rpc/call-counts.ts';
import { parseTimeoutMs } from '../rpc/h2/grpc-headers.ts';
import { BufferedRequests } from '../rpc/h2/request-stream.ts';
import { handlerError } from '../rpc/handler-error.ts';
import { joined, lengthOf, type ResponseBytes } from '../rpc/response-bytes.ts';
import type { CallContext, MessageSink, MethodImplementation } from '../rpc/service.ts';
import { CANCELLED, RpcError, RpcStatus } from '../rpc/status.ts';
import { PIECE_BYTES, protoToJson } from './json/from-proto.ts';
import type { Message } from './json/schema.ts';
import { JsonLines, jsonSteps } from './json-lines.ts';
import { respond } from './respond.ts';

/** The HTTP status for each gRPC status code, as in grpc-gateway. */
const HTTP_STATUS = [
  ...[200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401],
];
/** The prefix of headers that become gRPC metadata, as in `Grpc-Metadata-hasleader: true`. */
const METADATA_PREFIX = 'grpc-metadata-';

export interface JsonMethod {
  readonly count: MethodCount;
  readonly input: Message;
  readonly output: Message;
}

export interface JsonCallDeps {
  readonly logger: Logger;
  /** The open streams, which the server closes when it stops. */
  readonly streams: Set<JsonCall>;
}

/** Repeats the message as `error`, which is its name up to etcd 3.5 and the only one that some clients read. */
export function respondError(response: ServerResponse, { status, message }: RpcError): void {
  const body = JSON.stringify({ code: status, message, error: message });
  respond(response, HTTP_STATUS[status] ?? 500, body, 'application/json');
}

/** Returns the final line of a failed stream, with the fields of both current etcd and etcd 3.5. */
function errorLine({ status, message }: RpcError): string {
  const error = { code: status, message, grpc_code: status, http_code: HTTP_STATUS[status] };
  return `${JSON.stringify({ error })}\n`;
}

export type UnaryMethod = Extract<MethodImplementation, { kind: 'unary' }>;
type StreamMethod = Exclude<MethodImplementation, UnaryMethod>;

/** One gRPC call over HTTP/1.1. All its requests are received and encoded before it starts. */
export class JsonCall implements CallContext {
  readonly isHttp = true;
  readonly peer: string;
  readonly #deps: JsonCallDeps;
  readonly #method: JsonMethod;
  readonly #startedMs = performance.now();
  /** Kept instead of the request, because the connection may receive the next request before the handler finishes. */
  readonly #headers: IncomingHttpHeaders;
  readonly #response: ServerResponse;
  /** The response, if it is streamed. */
  #stream: ServerResponse | undefined;
  #lines: JsonLines | undefined;
  #abort: AbortController | undefined;
  #aborted = false;
  #open = true;
  /** Undefined for a bidirectional stream. */
  #request: Buffer | undefined;
  #sentBytes = 0;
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
    this.peer = `${request.socket.remoteAddress}:${request.socket.remotePort}`;
    this.#response = response;
  }

  readonly metadata = {
    get: (name: string): string | undefined => {
      const headers = this.#headers;
      const value = headers[METADATA_PREFIX + name];
      if (value === undefined && (name === 'authorization' || name === 'user-agent'))
        return headers[name];
      return Array.isArray(value) ? value[0] : value;
    },
  };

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

  /** Runs a unary method. Throws RpcError for a malformed deadline. */
  run(method: UnaryMethod, request: Buffer): void {
    this.#begin([request]);
    method.invoke(request, this).then(
      (message) =>
        lengthOf(message) > PIECE_BYTES
          ? this.#respondInSlices(message)
          : this.#respond(joined(message)),
      (error: unknown) => this.#fail(error),
    );
  }

  /** Runs a streaming method. Throws RpcError for a malformed deadline. */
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
        if (this.#end(undefined)) response.end();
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
    const { method, observer } = count;
    if (method.kind !== 'bidi') this.#request = requests[0];
    if (method.kind === 'serverStream' && observer?.isOn) {
      observer.opened(method.path, this, requests[0] as Buffer);
    }
    this.#response.once('close', () => this.#end(CANCELLED));
  }

  /** Ends the call with an error and aborts the handler's signal. */
  end(error: RpcError): void {
    if (!this.#end(error)) return;
    const stream = this.#stream;
    this.#lines?.completeLine();
    if (stream === undefined) respondError(this.#response, error);
    else if (stream.headersSent) stream.end(errorLine(error));
    else respond(stream, HTTP_STATUS[error.status] ?? 500, errorLine(error), 'application/json');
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
    if (!this.#end(message)) return;
    this.#countSent(message);
    const json = protoToJson(this.#method.output, message);
    respond(this.#response, 200, json, 'application/json');
  }

  async #respondInSlices(message: ResponseBytes): Promise<void> {
    try {
      const json = await new Pacer(setImmediate, this.signal).run(
        jsonSteps(this.#method.output, message),
      );
      if (!this.#end(message)) return;
      this.#countSent(message);
      respond(this.#response, 200, json, 'application/json');
    } catch (error) {
      this.#fail(error);
    }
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
    const lines = new JsonLines(response, this.#method.output, {
      signal: this.signal,
      fail: (error) => this.#fail(error),
    });
    this.#lines = lines;
    const write = (message: ResponseBytes): boolean => {
      if (!this.#open) return true;
      this.#countSent(message);
      if (!response.headersSent) response.writeHead(200, { 'content-type': 'application/json' });
      return lines.write(message);
    };
    return {
      write,
      writeCopy: write,
      writeParts: write,
      onDrain: (listener) => {
        lines.onDrain = listener;
      },
    };
  }

  #countSent(message: ResponseBytes): void {
    const length = lengthOf(message);
    this.#method.count.sent++;
    this.#method.count.sentBytes += length;
    this.#sentBytes += length;
  }

  /** Marks the call as ended. Returns false if it already was. */
  #end(outcome: CallEnd['outcome']): boolean {
    if (!this.#open) return false;
    this.#open = false;
    clearTimeout(this.#timer);
    this.#deps.streams.delete(this);
    endCall(this.#method.count, this, this.#startedMs, this.#request, outcome, this.#sentBytes);
    if (outcome instanceof RpcError) {
      this.#aborted = true;
      if (outcome.status === RpcStatus.CANCELLED) this.#abort?.abort();
    }
    return true;
  }
}
