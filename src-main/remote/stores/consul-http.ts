/** Sends requests to Consul's HTTP API, with the token, the datacenter, failover, and retries after a rate limit. */
import { setMaxListeners } from 'node:events';
import { Agent, type ClientRequest, type IncomingHttpHeaders, request } from 'node:http';
import type { Duplex } from 'node:stream';
import { type Clock, sleep } from '#base/clock.ts';
import { CodedError, systemErrorCode } from '#base/errors.ts';
import { untilAborted } from '#base/until-aborted.ts';
import { driverMessage } from '#messages/store-drivers.ts';
import { failure } from '../failure.ts';
import { Backoff } from '../retry-policy.ts';
import type { ConsulOptions } from './key-store.ts';
import { Failover, MAX_RESPONSE_BYTES, type StoreLink } from './store-link.ts';

/** An agent accepts 200 connections per client address by default, and the user's applications may share them. */
export const MAX_CONNECTIONS = 4;
const MAX_QUOTED_CHARS = 200;

export interface ConsulRequest {
  /** Follows `/v1/`, and is already percent-encoded. */
  path: string;
  query?: readonly string[];
  /** Sent as JSON in a PUT. Without it, the request is a GET. */
  body?: unknown;
}

export interface ConsulResponse {
  status: number;
  headers: IncomingHttpHeaders;
  text: string;
  link: StoreLink;
}

/** The methods that an agent calls on an idle connection. A tunnel's stream lacks them. */
const SOCKET_METHODS = ['setKeepAlive', 'setTimeout', 'ref', 'unref'];

function withSocketMethods(stream: Duplex): Duplex {
  const missing = SOCKET_METHODS.filter((name) => !(name in stream));
  return Object.assign(stream, Object.fromEntries(missing.map((name) => [name, () => stream])));
}

/** Keeps connections to one server open. */
class LinkAgent extends Agent {
  readonly #open: () => Promise<Duplex>;

  constructor(open: () => Promise<Duplex>) {
    super({ keepAlive: true, maxFreeSockets: MAX_CONNECTIONS });
    this.#open = open;
  }

  override createConnection(
    _: unknown,
    done?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    this.#open().then(
      (socket) => done?.(null, withSocketMethods(socket)),
      (error: Error) => done?.(error, undefined as never),
    );
  }
}

export class ConsulHttp {
  readonly #options: ConsulOptions;
  readonly #clock: Clock;
  readonly #servers: Failover;
  readonly #agents = new Map<StoreLink, Agent>();
  readonly #closed = new AbortController();

  constructor(options: ConsulOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    this.#servers = new Failover('Consul', options);
    setMaxListeners(0, this.#closed.signal);
  }

  /** Throws for errors that concern every request, such as an unknown token. Returns any other response. */
  async send(call: ConsulRequest, signal: AbortSignal): Promise<ConsulResponse> {
    // Each request in flight listens to the signal.
    setMaxListeners(0, signal);
    const backoff = new Backoff('rateLimit', this.#clock);
    for (;;) {
      const response = await this.#servers.run((link) => this.#exchange(link, call, signal));
      // Since Consul 1.15, the servers' own rate limits respond with 429 or 503.
      const isLimited =
        response.status === 429 || (response.status === 503 && /rate limit/i.test(response.text));
      if (!isLimited) return this.#checked(response);
      if (backoff.isExhausted) {
        throw failure(
          'Unavailable',
          driverMessage('rateLimited', { attempts: backoff.failures + 1 }),
          driverMessage('rateLimitedHint'),
        );
      }
      await untilAborted(sleep(backoff.fail(), this.#clock), signal, this.#closed.signal);
    }
  }

  close(): void {
    this.#closed.abort(failure('Cancelled', driverMessage('closed', { store: 'Consul' })));
    for (const agent of this.#agents.values()) agent.destroy();
  }

  #checked(response: ConsulResponse): ConsulResponse {
    const { status, text, link } = response;
    if (status === 403 && text.includes('ACL not found')) throw tokenRejected();
    if (status === 400 && text.includes('HTTPS server')) {
      throw failure(
        'Unavailable',
        driverMessage('needsTls', link.names),
        driverMessage('needsTlsHint'),
      );
    }
    if (status >= 500 && text.includes('No path to datacenter')) {
      const message = driverMessage('noDatacenter', { datacenter: this.#options.datacenter ?? '' });
      throw failure('NotFound', message, driverMessage('noDatacenterHint'));
    }
    if (status >= 500 && text.includes('No cluster leader')) {
      throw failure('Unavailable', driverMessage('noLeader'), driverMessage('noLeaderHint'));
    }
    return response;
  }

  async #exchange(
    link: StoreLink,
    call: ConsulRequest,
    signal: AbortSignal,
  ): Promise<ConsulResponse> {
    for (;;) {
      signal.throwIfAborted();
      this.#closed.signal.throwIfAborted();
      const sent = this.#request(link, call);
      try {
        return await untilAborted(receive(sent, link), signal, this.#closed.signal);
      } catch (error) {
        sent.destroy();
        if (signal.aborted) throw signal.reason;
        // The server may have closed an idle connection. Each repetition uses up one of those, so the loop ends.
        if (sent.reusedSocket && !(error instanceof CodedError)) continue;
        throw systemErrorCode(error)?.startsWith('HPE_')
          ? link.wrongProtocol()
          : link.broken(error);
      }
    }
  }

  #request(link: StoreLink, { path, query = [], body }: ConsulRequest): ClientRequest {
    const { token, datacenter } = this.#options;
    if (token && /[^ -~]/.test(token)) throw tokenRejected();
    const agent = this.#agents.getOrInsertComputed(
      link,
      () => new LinkAgent(() => link.open(this.#closed.signal)),
    );
    const parameters = [...query, ...(datacenter ? [`dc=${encodeURIComponent(datacenter)}`] : [])];
    return request({
      agent,
      method: body === undefined ? 'GET' : 'PUT',
      path: `/v1/${path}${parameters.length > 0 ? '?' : ''}${parameters.join('&')}`,
      headers: { Host: link.names.address, ...(token && { 'X-Consul-Token': token }) },
    }).end(body === undefined ? undefined : JSON.stringify(body));
  }
}

/** Collects a response. Redirects are not followed, so the token goes to no other server. */
function receive(sent: ClientRequest, link: StoreLink): Promise<ConsulResponse> {
  return new Promise((resolve, reject) => {
    const watchdog = link.watchdog(reject);
    sent.on('close', watchdog.stop);
    sent.on('error', reject);
    sent.on('response', (response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.on('error', reject);
      response.on('data', (chunk: Buffer) => {
        watchdog.feed();
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > MAX_RESPONSE_BYTES) reject(link.tooLarge());
      });
      response.on('end', () => {
        const { statusCode: status = 0, headers } = response;
        resolve({ status, headers, text: Buffer.concat(chunks).toString(), link });
      });
    });
  });
}

function tokenRejected(): Error {
  return failure('Unauthenticated', driverMessage('tokenRejected'), driverMessage('tokenHint'));
}

/** Returns the error for a response that the caller did not expect. */
export function unexpected({ status, text, link }: ConsulResponse): Error {
  if (status < 400 || status === 404) return link.wrongProtocol();
  const cause = `HTTP ${status} ${text.trim().slice(0, MAX_QUOTED_CHARS)}`.trim();
  const code = status === 401 || status === 403 ? 'PermissionDenied' : 'Unavailable';
  return failure(
    code,
    driverMessage('rejected', { store: 'Consul', cause }),
    driverMessage('rejectedHint'),
  );
}
