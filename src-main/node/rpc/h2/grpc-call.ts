import type { Logger } from '#base/logger.ts';
import { type CallEnd, endCall, type MethodCount } from '../call-counts.ts';
import { handlerError } from '../handler-error.ts';
import { lengthOf, type ResponseBytes } from '../response-bytes.ts';
import type { CallContext, CallMetadata, MessageSink, MethodImplementation } from '../service.ts';
import { CANCELLED, RpcError, RpcStatus } from '../status.ts';
import {
  errorTrailers,
  HeaderMetadata,
  OK_TRAILERS,
  RESPONSE_HEADERS,
  trailersOnly,
} from './grpc-headers.ts';
import type { HalfRequests } from './half-requests.ts';
import type { HeaderField } from './hpack/static-table.ts';
import { MessageReader, messagePrefix, wholeMessage } from './message-reader.ts';
import { BufferedRequests } from './request-stream.ts';
import type { H2Stream, StreamListener } from './stream.ts';

/** The state that all calls of one server share. */
export interface CallEnvironment {
  readonly logger: Logger;
  readonly maxReceiveBytes: number;
  readonly maxQueuedBytesPerStream: number;
  /** The streaming calls in progress, so that the server can cancel them on shutdown. */
  readonly streams: Set<GrpcCall>;
  readonly halfRequests: HalfRequests;
}

export interface CallRequest {
  /** The counters of the called method. */
  readonly count: MethodCount;
  readonly fields: readonly HeaderField[];
  /** grpc-encoding. */
  readonly encoding: string;
  /** From grpc-timeout. */
  readonly timeoutMs: number | undefined;
}

/** Node fires timers with a longer delay immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** The default reason of an abort, shared because capturing its stack is the costliest part of ending a stream. */
const ABORTED = new DOMException('This operation was aborted', 'AbortError');

/** One gRPC call on its stream. It ends exactly once: by its handler, the client, its deadline or a shutdown. */
export class GrpcCall implements StreamListener, CallContext {
  readonly deadline: number | undefined;
  readonly peer: string;
  readonly #environment: CallEnvironment;
  readonly #stream: H2Stream;
  readonly #method: MethodImplementation;
  readonly #count: MethodCount;
  readonly #startedMs = performance.now();
  readonly #fields: readonly HeaderField[];
  readonly #encoding: string;
  /** Created only for input that `wholeMessage` cannot handle. */
  #reader: MessageReader | undefined;
  /** The size of the incomplete request, as last reported to `halfRequests`. */
  #heldBytes = 0;
  #metadata: CallMetadata | undefined;
  /** Created only if the handler reads `signal`. */
  #abort: AbortController | undefined;
  #aborted = false;
  #open = true;
  #headersSent = false;
  #timer: NodeJS.Timeout | undefined;
  /** The single request of a call that is not client-streaming. */
  #request: Buffer | undefined;
  readonly #requests: BufferedRequests | undefined;
  /** The prefix of the last streamed message, and that message's length. */
  #prefix: Buffer | undefined;
  #prefixedBytes = 0;
  #sentBytes = 0;
  #drainWanted = false;
  #onDrain = (): void => {};

  constructor(environment: CallEnvironment, stream: H2Stream, request: CallRequest) {
    const { count, timeoutMs } = request;
    const { method } = count;
    this.#environment = environment;
    this.#stream = stream;
    this.#method = method;
    this.#count = count;
    count.started++;
    this.#fields = request.fields;
    this.peer = stream.peer;
    this.#encoding = request.encoding;
    if (timeoutMs !== undefined) {
      this.deadline = Date.now() + timeoutMs;
      if (timeoutMs <= MAX_TIMER_MS) {
        this.#timer = setTimeout(() => this.#onDeadline(), timeoutMs);
      }
    }
    if (method.kind !== 'unary') environment.streams.add(this);
    if (method.kind !== 'bidi') return;
    const requests = new BufferedRequests({
      context: this,
      open: (message) => {
        const opened = this.#messages().open(message);
        this.#countReceived(opened);
        return opened;
      },
      releaseCredit: (bytes) => stream.releaseCredit(bytes),
      fail: (error) => this.#fail(error),
    });
    this.#requests = requests;
    // Run the handler after the constructor returns, because it may respond synchronously.
    queueMicrotask(() => {
      if (this.#open) this.#run(() => method.invoke(requests, this.#sink(), this));
    });
  }

  get metadata(): CallMetadata {
    this.#metadata ??= new HeaderMetadata(this.#fields);
    return this.#metadata;
  }

  get aborted(): boolean {
    return this.#aborted;
  }

  get commonName(): string | undefined {
    return this.#stream.commonName;
  }

  get isCongested(): boolean {
    return this.#stream.isCongested;
  }

  get signal(): AbortSignal {
    if (!this.#abort) {
      this.#abort = new AbortController();
      if (this.#aborted) this.#abort.abort();
    }
    return this.#abort.signal;
  }

  /** Ends the call with an error and aborts the handler's signal. */
  end(error: RpcError): void {
    this.#sendError(error);
    this.#abortSignal(error);
  }

  onData(bytes: Buffer): void {
    if (!this.#open) return;
    try {
      if (this.#requests) {
        this.#messages().push(bytes, (message) => this.#requests?.push(message));
        this.#requests.hold(bytes.length);
      } else {
        this.#onRequestBytes(bytes);
        // The message size limit already bounds the memory of one request.
        this.#stream.releaseCredit(bytes.length);
      }
      this.#holdRequest(this.#reader?.heldBytes ?? 0);
    } catch (error) {
      this.#fail(error);
    }
  }

  #holdRequest(bytes: number): void {
    if (bytes === this.#heldBytes || !this.#open) return;
    this.#stream.hold(bytes - this.#heldBytes);
    this.#heldBytes = bytes;
    this.#environment.halfRequests.hold(this, bytes);
  }

  #onRequestBytes(bytes: Buffer): void {
    if (this.#reader === undefined) {
      const whole = wholeMessage(bytes, this.#environment.maxReceiveBytes);
      if (whole !== undefined) {
        this.#onOnlyRequest(whole);
        return;
      }
    }
    const reader = this.#messages();
    reader.push(bytes, (message) => this.#onOnlyRequest(reader.open(message)));
  }

  #messages(): MessageReader {
    this.#reader ??= new MessageReader(this.#environment.maxReceiveBytes, this.#encoding);
    return this.#reader;
  }

  onEnd(): void {
    if (!this.#open) return;
    if (this.#reader?.midMessage) {
      this.#fail(new RpcError(RpcStatus.INTERNAL, 'the request ended within a message'));
      return;
    }
    if (this.#requests) {
      this.#requests.end();
      return;
    }
    const request = this.#request;
    const method = this.#method;
    if (!request) {
      const message = `received no request message for ${method.path}`;
      this.#fail(new RpcError(RpcStatus.INTERNAL, message));
      return;
    }
    if (method.kind === 'unary') this.#runUnary(method.invoke, request);
    else if (method.kind === 'serverStream') {
      const { observer } = this.#count;
      if (observer?.isOn) observer.opened(method.path, this, request);
      this.#run(() => method.invoke(request, this.#sink(), this));
    }
  }

  onAbort(): void {
    this.#close(CANCELLED);
    this.#abortSignal(undefined);
  }

  onSent(): void {
    const { maxQueuedBytesPerStream } = this.#environment;
    if (!this.#drainWanted || this.#stream.queuedBytes > maxQueuedBytesPerStream / 2) return;
    this.#drainWanted = false;
    if (!this.#open) return;
    try {
      this.#onDrain();
    } catch (error) {
      this.#fail(error);
    }
  }

  #onOnlyRequest(message: Buffer): void {
    if (this.#request) {
      const text = `received a second request message for ${this.#method.path}`;
      throw new RpcError(RpcStatus.INTERNAL, text);
    }
    this.#request = message;
    this.#countReceived(message);
  }

  #countReceived({ length }: Buffer): void {
    this.#count.received++;
    this.#count.receivedBytes += length;
  }

  #countSent(length: number): void {
    this.#count.sent++;
    this.#count.sentBytes += length;
    this.#sentBytes += length;
  }

  #runUnary(
    invoke: (request: Buffer, context: CallContext) => Promise<ResponseBytes>,
    request: Buffer,
  ): void {
    started(() => invoke(request, this)).then(
      (response) => {
        if (!this.#close(response)) return;
        this.#countSent(lengthOf(response));
        this.#stream.respond(RESPONSE_HEADERS, response, OK_TRAILERS);
      },
      (error: unknown) => this.#fail(error),
    );
  }

  #run(invoke: () => Promise<void>): void {
    started(invoke).then(
      () => {
        if (!this.#close(undefined)) return;
        this.#sendHeaders();
        this.#stream.end(OK_TRAILERS);
      },
      (error: unknown) => this.#fail(error),
    );
  }

  #sink(): MessageSink {
    return {
      write: (message) => {
        if (!this.#open) return true;
        this.#countSent(message.length);
        if (!this.#writeNow(message)) this.#queueMessage(message);
        return !this.#drainWanted;
      },
      writeCopy: (message) => {
        if (!this.#open) return true;
        this.#countSent(message.length);
        if (!this.#writeNow(message)) this.#queueMessage(Buffer.from(message));
        return !this.#drainWanted;
      },
      writeParts: (parts) => {
        if (!this.#open) return true;
        this.#countSent(lengthOf(parts));
        this.#queueMessage(parts);
        return !this.#drainWanted;
      },
      onDrain: (listener) => {
        this.#onDrain = listener;
      },
    };
  }

  #sendHeaders(): void {
    if (this.#headersSent) return;
    this.#headersSent = true;
    this.#stream.sendHeaders(RESPONSE_HEADERS);
  }

  #writeNow(message: Buffer): boolean {
    return this.#headersSent && this.#stream.writeNow(message);
  }

  #queueMessage(message: ResponseBytes): void {
    const bytes = lengthOf(message);
    this.#sendHeaders();
    // The messages of a stream often have the same size.
    if (this.#prefix === undefined || this.#prefixedBytes !== bytes) {
      this.#prefix = messagePrefix(bytes);
      this.#prefixedBytes = bytes;
    }
    this.#stream.write(this.#prefix);
    if (Array.isArray(message)) for (const part of message) this.#stream.write(part);
    else this.#stream.write(message);
    this.#drainWanted ||= this.#stream.queuedBytes >= this.#environment.maxQueuedBytesPerStream;
  }

  #sendError(error: RpcError): void {
    if (!this.#close(error)) return;
    this.#stream.end(this.#headersSent ? errorTrailers(error) : trailersOnly(error));
  }

  #fail(error: unknown): void {
    if (this.#open) {
      const { logger } = this.#environment;
      this.#sendError(handlerError(logger, this.#method.path, error, this.#aborted));
    }
    this.#abortSignal(undefined);
  }

  #onDeadline(): void {
    this.end(new RpcError(RpcStatus.DEADLINE_EXCEEDED, 'context deadline exceeded'));
  }

  #abortSignal(reason: RpcError | undefined): void {
    if (this.#aborted) return;
    this.#aborted = true;
    this.#abort?.abort(reason ?? ABORTED);
  }

  /** Returns false if the call had already ended. */
  #close(outcome: CallEnd['outcome']): boolean {
    if (!this.#open) return false;
    endCall(this.#count, this, this.#startedMs, this.#request, outcome, this.#sentBytes);
    this.#holdRequest(0);
    this.#open = false;
    this.#request = undefined;
    if (this.#timer) clearTimeout(this.#timer);
    if (this.#method.kind !== 'unary') this.#environment.streams.delete(this);
    return true;
  }
}

/** Turns a synchronous exception of a handler into a rejection, so that it fails only its own call. */
function started<Result>(invoke: () => Promise<Result>): Promise<Result> {
  try {
    return invoke();
  } catch (error) {
    return Promise.reject(error);
  }
}
