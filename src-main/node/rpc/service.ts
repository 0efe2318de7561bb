/**
 * gRPC services as handlers see them. The transport in h2/ handles only encoded messages, and each method supplies its
 * own codec.
 */
import { errorMessage } from '#base/errors.ts';
import type { ResponseBytes } from './response-bytes.ts';
import { RpcError, RpcStatus } from './status.ts';

/**
 * A method of a service and its codec. ts-proto's generated service definitions have this shape.
 */
export interface MethodDescriptor<Request, Response> {
  /** "/package.Service/Method". */
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly requestDeserialize: (bytes: Buffer) => Request;
  readonly responseSerialize: (response: Response) => Buffer;
  /** Whether the serializer may overwrite its previous result with the next response. Streams only. */
  readonly reusesResponseBytes?: boolean;
}
export type UnaryDescriptor<Request, Response> = Omit<
  MethodDescriptor<Request, Response>,
  'responseSerialize'
> & {
  readonly responseSerialize: (response: Response) => ResponseBytes;
  readonly requestStream: false;
  readonly responseStream: false;
};
export type ServerStreamDescriptor<Request, Response> = MethodDescriptor<Request, Response> & {
  readonly requestStream: false;
  readonly responseStream: true;
};
export type BidiDescriptor<Request, Response> = MethodDescriptor<Request, Response> & {
  readonly requestStream: true;
  readonly responseStream: true;
};

export interface CallMetadata {
  /** Returns the first value for this lowercase name, or undefined. Binary (-bin) values are decoded. */
  get(name: string): string | Buffer | undefined;
}

export interface CallContext {
  readonly metadata: CallMetadata;
  /**
   * Aborted when the client cancels or disconnects, when the deadline passes and, for streams, when the server stops.
   * Any later response is discarded.
   */
  readonly signal: AbortSignal;
  /** Like `signal.aborted`, but cheaper, because the signal is created on first use. */
  readonly aborted: boolean;
  /** Milliseconds since the epoch; undefined if the client set none. */
  readonly deadline: number | undefined;
  /** The client's "address:port", which identifies the connection. */
  readonly peer: string;
  /** The common name of the client's certificate, if --client-cert-auth verified it and it has one. */
  readonly commonName?: string | undefined;
  /** Whether the call came through the JSON gateway. Undefined means false. */
  readonly isHttp?: boolean;
  /** Whether the client has many unread responses. Undefined means false. */
  readonly isCongested?: boolean;
}

/** Messages from the client, in order. Consumed either by `onMessage` or by iterating over batches, not both. */
export interface RequestStream<Request> extends AsyncIterable<Request[]> {
  /**
   * Starts the flow of messages. A decoded message comes with its encoded size. An exception in the listener fails the
   * call like one in a handler.
   */
  onMessage(listener: (request: Request, encodedBytes?: number) => void): void;
  /** The client has sent its last message (half-close). Not called when the call is aborted. */
  onEnd(listener: () => void): void;
  /** Stops reading messages. Those already received are delivered after `resume`. */
  pause(): void;
  resume(): void;
}

/** Messages to the client. */
export interface ResponseSink<Response> {
  /**
   * Always accepts the message. Returns false if the client's backlog has reached the transport's limit, in which case
   * the caller should wait for `onDrain`. After the call has ended it does nothing and returns true.
   */
  write(response: Response): boolean;
  /** Like `write`, for one message that is already encoded, in parts that must not change. */
  writeParts?(parts: Buffer[]): boolean;
  /** Sets the single listener that is called when the backlog has drained after `write` returned false. */
  onDrain(listener: () => void): void;
}

/** The sink that a transport gives a stream, for encoded messages. */
export interface MessageSink extends ResponseSink<Buffer> {
  /** Like `write`, but the caller may reuse the bytes once it returns. If it is absent, the caller copies them. */
  writeCopy?(message: Buffer): boolean;
}

export type UnaryHandler<Request, Response> = (
  request: Request,
  context: CallContext,
) => Promise<Response>;
/** The call ends with OK when the promise resolves, and with the error's status when it rejects. */
export type ServerStreamHandler<Request, Response> = (
  request: Request,
  responses: ResponseSink<Response>,
  context: CallContext,
) => Promise<void>;
/** The call ends with OK when the promise resolves, and with the error's status when it rejects. */
export type BidiHandler<Request, Response> = (
  requests: RequestStream<Request>,
  responses: ResponseSink<Response>,
  context: CallContext,
) => Promise<void>;

/** A method that works on encoded messages, as a transport calls it. */
export type MethodImplementation =
  | {
      readonly kind: 'unary';
      readonly path: string;
      readonly invoke: (request: Buffer, context: CallContext) => Promise<ResponseBytes>;
    }
  | {
      readonly kind: 'serverStream';
      readonly path: string;
      readonly invoke: (
        request: Buffer,
        responses: MessageSink,
        context: CallContext,
      ) => Promise<void>;
    }
  | {
      readonly kind: 'bidi';
      readonly path: string;
      readonly invoke: (
        requests: RequestStream<Buffer>,
        responses: MessageSink,
        context: CallContext,
      ) => Promise<void>;
    };

export interface ServiceImplementation {
  /** "package.Service". */
  readonly name: string;
  readonly methods: readonly MethodImplementation[];
}

/** Decides when and whether a call is passed on. `request` is undefined for a stream of requests. */
type Interceptor = <T>(
  context: CallContext,
  invoke: () => Promise<T>,
  request?: Buffer,
) => Promise<T>;

/** Returns a method whose calls go through `pass`. */
export function intercept(method: MethodImplementation, pass: Interceptor): MethodImplementation {
  const { path } = method;
  switch (method.kind) {
    case 'unary': {
      const { invoke } = method;
      return {
        kind: 'unary',
        path,
        invoke: (request, context) => pass(context, () => invoke(request, context), request),
      };
    }
    case 'serverStream': {
      const { invoke } = method;
      return {
        kind: 'serverStream',
        path,
        invoke: (request, responses, context) =>
          pass(context, () => invoke(request, responses, context), request),
      };
    }
    case 'bidi': {
      const { invoke } = method;
      return {
        kind: 'bidi',
        path,
        invoke: (requests, responses, context) =>
          pass(context, () => invoke(requests, responses, context)),
      };
    }
  }
}

export function unary<Request, Response>(
  descriptor: UnaryDescriptor<Request, Response>,
  handler: UnaryHandler<Request, Response>,
): MethodImplementation {
  const { path, responseSerialize } = descriptor;
  const invoke = (bytes: Buffer, context: CallContext): Promise<ResponseBytes> => {
    try {
      return handler(decode(descriptor, bytes), context).then(responseSerialize);
    } catch (error) {
      return Promise.reject(error);
    }
  };
  return { kind: 'unary', path, invoke };
}

export function serverStream<Request, Response>(
  descriptor: ServerStreamDescriptor<Request, Response>,
  handler: ServerStreamHandler<Request, Response>,
): MethodImplementation {
  return {
    kind: 'serverStream',
    path: descriptor.path,
    invoke: async (bytes, responses, context) =>
      handler(decode(descriptor, bytes), encodingSink(descriptor, responses), context),
  };
}

export function bidi<Request, Response>(
  descriptor: BidiDescriptor<Request, Response>,
  handler: BidiHandler<Request, Response>,
): MethodImplementation {
  return {
    kind: 'bidi',
    path: descriptor.path,
    invoke: (requests, responses, context) =>
      handler(decodingStream(descriptor, requests), encodingSink(descriptor, responses), context),
  };
}

function decode<Request>(
  descriptor: Pick<MethodDescriptor<Request, never>, 'requestDeserialize'>,
  bytes: Buffer,
): Request {
  try {
    return descriptor.requestDeserialize(bytes);
  } catch (error) {
    // grpc-go returns this status for an undecodable message.
    throw new RpcError(
      RpcStatus.INTERNAL,
      `grpc: error unmarshalling request: ${errorMessage(error)}`,
      { cause: error },
    );
  }
}

function encodingSink<Response>(
  descriptor: Pick<MethodDescriptor<never, Response>, 'responseSerialize' | 'reusesResponseBytes'>,
  sink: MessageSink,
): ResponseSink<Response> {
  const { responseSerialize: encode, reusesResponseBytes = false } = descriptor;
  const copy = sink.writeCopy?.bind(sink) ?? ((bytes) => sink.write(Buffer.from(bytes)));
  return {
    write: reusesResponseBytes
      ? (response) => copy(encode(response))
      : (response) => sink.write(encode(response)),
    writeParts: (parts) => sink.writeParts?.(parts) ?? sink.write(Buffer.concat(parts)),
    onDrain: (listener) => sink.onDrain(listener),
  };
}

function decodingStream<Request>(
  descriptor: MethodDescriptor<Request, never>,
  stream: RequestStream<Buffer>,
): RequestStream<Request> {
  return {
    onMessage: (listener) =>
      stream.onMessage((bytes) => listener(decode(descriptor, bytes), bytes.length)),
    onEnd: (listener) => stream.onEnd(listener),
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    async *[Symbol.asyncIterator]() {
      for await (const batch of stream) yield batch.map((bytes) => decode(descriptor, bytes));
    },
  };
}
