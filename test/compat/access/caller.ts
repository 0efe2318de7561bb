import {
  type CallOptions,
  type ChannelCredentials,
  Client,
  type ClientReadableStream,
  credentials,
  Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import type { WatchResponse } from '#proto/etcd/rpc.ts';
import { withDeadlineStatus } from '../support/grpc.ts';

/** A method as the generated code defines it. */
export interface Method<Request, Response> {
  path: string;
  requestStream: boolean;
  responseStream: boolean;
  requestSerialize(value: Request): Buffer;
  responseDeserialize(bytes: Buffer): Response;
}

const TIMEOUT_MS = 20_000;

/** Calls any method of one server, with or without a token, and summarizes the outcome. */
export class AnyCaller {
  readonly #client: Client;
  readonly #timeoutMs: number;

  constructor(
    address: string,
    channel: ChannelCredentials = credentials.createInsecure(),
    timeoutMs = TIMEOUT_MS,
  ) {
    this.#timeoutMs = timeoutMs;
    this.#client = new Client(address, channel);
  }

  /** Returns "ok", or the status and its message. For a stream, only the first response counts. */
  async outcome<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    token?: string,
    headers?: Record<string, string>,
  ): Promise<string> {
    try {
      const response = await this.call(method, request, token, headers);
      const { canceled, cancelReason } = response as Partial<WatchResponse>;
      return canceled === true ? `cancelled: ${cancelReason}` : 'ok';
    } catch (error) {
      const { code, details } = error as ServiceError;
      return `${code} ${details}`;
    }
  }

  call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    token?: string,
    headers: Record<string, string> = {},
  ): Promise<Response | undefined> {
    const { path, requestSerialize: encode, responseDeserialize: decode } = method;
    const metadata = new Metadata();
    if (token !== undefined) metadata.set('token', token);
    for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
    const options = { deadline: Date.now() + this.#timeoutMs };
    return new Promise((resolve, reject) => {
      const fail = (error: ServiceError) => reject(withDeadlineStatus(error, options.deadline));
      if (!method.responseStream) {
        const done = (error: ServiceError | null, response?: Response) =>
          error === null ? resolve(response) : fail(error);
        this.#client.makeUnaryRequest(path, encode, decode, request, metadata, options, done);
        return;
      }
      const stream = this.#open(method, request, metadata, options);
      stream.on('data', (response: Response) => {
        resolve(response);
        stream.cancel();
      });
      stream.on('error', fail);
      stream.on('end', () => resolve(undefined));
    });
  }

  #open<Request, Response>(
    { path, requestStream, requestSerialize, responseDeserialize }: Method<Request, Response>,
    request: Request,
    metadata: Metadata,
    options: CallOptions,
  ): ClientReadableStream<Response> {
    const codec = [path, requestSerialize, responseDeserialize] as const;
    if (!requestStream) {
      return this.#client.makeServerStreamRequest(...codec, request, metadata, options);
    }
    const stream = this.#client.makeBidiStreamRequest(...codec, metadata, options);
    stream.write(request);
    return stream;
  }

  close(): void {
    this.#client.close();
  }
}
