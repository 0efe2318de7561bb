import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '#base/logger.ts';
import { HTTP_ROUTES } from '#proto/etcd/http.ts';
import type { RequestRecorder } from '../requests/recorder.ts';
import type { CallCounts } from '../rpc/call-counts.ts';
import { HalfRequests } from '../rpc/h2/half-requests.ts';
import type { ServiceImplementation } from '../rpc/service.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { readBody } from './body.ts';
import { recordRejection } from './http-records.ts';
import { parseObjects } from './json/parse.ts';
import { type Message, messageOf } from './json/schema.ts';
import { jsonToProto } from './json/to-proto.ts';
import { JsonCall, type JsonCallDeps, type JsonMethod, respondError } from './json-call.ts';

/** The memory limit for all incomplete request bodies together. */
const MAX_HALF_BODY_BYTES = 64 * 1024 * 1024;
/** Base64 adds a third, and JSON adds names and quotes. */
const BODY_FACTOR = 1.5;
const EMPTY = '{}';

export interface JsonCallsOptions {
  readonly logger: Logger;
  readonly services: readonly ServiceImplementation[];
  readonly counts: CallCounts;
  readonly recorder?: RequestRecorder | undefined;
  /** The size limit of an encoded request, as for gRPC. */
  readonly maxReceiveBytes: number;
  /** Aborted when the server starts to stop. */
  readonly stopping: AbortSignal;
}

/** Serves the gRPC methods as JSON over HTTP, at the paths defined in etcd's proto files. */
export class JsonCalls {
  readonly #maxReceiveBytes: number;
  readonly #deps: JsonCallDeps;
  readonly #recorder: RequestRecorder | undefined;
  readonly #half = new HalfRequests(MAX_HALF_BODY_BYTES);
  readonly #routes = new Map<string, JsonMethod>();

  constructor({ logger, services, counts, recorder, maxReceiveBytes, stopping }: JsonCallsOptions) {
    this.#recorder = recorder;
    this.#maxReceiveBytes = maxReceiveBytes;
    this.#deps = { logger, streams: new Set() };
    const methods = new Map(services.flatMap((service) => service.methods).map((m) => [m.path, m]));
    for (const [path, name, input, output] of HTTP_ROUTES) {
      const method = methods.get(name);
      if (method === undefined) continue;
      const count = counts.of(method);
      this.#routes.set(path, { count, input: messageOf(input), output: messageOf(output) });
    }
    stopping.addEventListener('abort', () => this.#stop(), { once: true });
  }

  async handle(path: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const method = this.#routes.get(path);
    try {
      if (method === undefined) throw new RpcError(RpcStatus.NOT_FOUND, 'Not Found');
      if (request.method !== 'POST') {
        throw new RpcError(RpcStatus.UNIMPLEMENTED, 'Method Not Allowed');
      }
      const body = await readBody(request, BODY_FACTOR * this.#maxReceiveBytes, this.#half);
      // Disables the idle timeout, because a lock or a watch can be silent indefinitely.
      request.socket.setTimeout(0);
      const messages = this.#messages(method.input, body);
      const call = new JsonCall(this.#deps, method, request, response);
      const { method: called } = method.count;
      if (called.kind === 'unary') call.run(called, messages[0] as Buffer);
      else call.stream(called, called.kind === 'bidi' ? messages : messages.slice(0, 1), response);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      if (this.#recorder?.isOn) {
        recordRejection(this.#recorder, request, method?.count.method.path, error);
      }
      // Drains the rest of the body, which would otherwise block the connection.
      request.resume();
      respondError(response, error);
    }
  }

  #messages(input: Message, body: Buffer): Buffer[] {
    const text = body.length === 0 ? EMPTY : body.toString();
    return parseObjects(text).map((value) => {
      const message = jsonToProto(input, value, Math.max(body.length, EMPTY.length));
      if (message.length <= this.#maxReceiveBytes) return message;
      throw new RpcError(
        RpcStatus.RESOURCE_EXHAUSTED,
        `grpc: received message larger than max (${message.length} vs. ${this.#maxReceiveBytes})`,
      );
    });
  }

  #stop(): void {
    const error = new RpcError(RpcStatus.UNAVAILABLE, 'the server is shutting down');
    for (const call of [...this.#deps.streams]) call.end(error);
  }
}
