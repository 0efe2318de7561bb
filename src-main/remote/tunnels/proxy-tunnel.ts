/** A tunnel through an HTTP CONNECT or SOCKS proxy. */

import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { unescape as percentDecode } from 'node:querystring';
import type { Duplex } from 'node:stream';
import { type Clock, systemClock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { LoginGate } from '../connect/login-gate.ts';
import { failure } from '../failure.ts';
import { LoginRejected, SLOW_STEP_TIMEOUT_MS } from '../retry-policy.ts';
import { TlsAgent } from '../tls/tls-agent.ts';
import { clientTlsContext } from '../tls/tls-context.ts';
import type { Tunnel } from './tunnel.ts';

const SOCKS_PORT = 1080;
const OK = 200;
const AUTHENTICATION_REQUIRED = 407;

export class ProxyTunnel implements Tunnel {
  readonly #url: URL;
  /** Identifies the proxy in messages: its address and where it was configured. */
  readonly #name: string;
  readonly #logins: LoginGate;

  /** Throws InvalidArgument. */
  constructor(url: string, setIn: string, clock: Clock = systemClock) {
    this.#logins = new LoginGate(clock);
    this.#url = parseProxy(url);
    this.#name = `${this.#url.host} (${setIn})`;
  }

  async open(host: string, port: number, signal?: AbortSignal): Promise<Duplex> {
    const isSocks = this.#url.protocol.startsWith('socks');
    const connect = () => (isSocks ? this.#socks(host, port) : this.#connect(host, port, signal));
    return this.#url.username === '' ? connect() : this.#logins.run(connect);
  }

  allowRetry(): void {
    this.#logins.allowRetry();
  }

  dispose(): void {
    // Each connection is closed by its caller.
  }

  /** The proxy's name, or its address without brackets. */
  get #host(): string {
    return this.#url.hostname.replace(/^\[|\]$/g, '');
  }

  #connect(host: string, port: number, signal: AbortSignal | undefined): Promise<Duplex> {
    const { protocol, origin, username, password } = this.#url;
    const where = `${host.includes(':') ? `[${host}]` : host}:${port}`;
    const login = `${percentDecode(username)}:${percentDecode(password)}`;
    const isSecure = protocol === 'https:';
    // Credentials in the URL would also be sent as Authorization, which is meant for the target.
    const request = (isSecure ? httpsRequest : httpRequest)(origin, {
      ...(isSecure ? { secureContext: clientTlsContext(), servername: this.#host } : {}),
      method: 'CONNECT',
      path: where,
      headers: {
        host: where,
        ...(username === ''
          ? {}
          : { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` }),
      },
      agent: isSecure && new TlsAgent(),
      timeout: SLOW_STEP_TIMEOUT_MS,
      signal,
    });
    return new Promise((resolve, reject) => {
      request.once('connect', (response, socket, head) => {
        if (response.statusCode === OK) {
          socket.unshift(head);
          resolve(socket);
          return;
        }
        socket.destroy();
        reject(this.#refused(where, response.statusCode ?? 0, response.statusMessage ?? ''));
      });
      request.once('response', (response) => {
        response.resume();
        reject(this.#refused(where, response.statusCode ?? 0, response.statusMessage ?? ''));
      });
      request.once('timeout', () => request.destroy(new Error(String(remoteMessage('timedOut')))));
      request.once('error', (error) => reject(this.#unreachable(error)));
      request.end();
    });
  }

  async #socks(host: string, port: number): Promise<Duplex> {
    const { port: typed, protocol, username, password } = this.#url;
    // Imported lazily, because it delays the start of every command.
    const { SocksClient, SocksClientError } = await import('socks');
    try {
      const { socket } = await SocksClient.createConnection({
        command: 'connect',
        proxy: {
          host: this.#host,
          port: Number(typed || SOCKS_PORT),
          type: protocol.startsWith('socks4') ? 4 : 5,
          ...(username === ''
            ? {}
            : { userId: percentDecode(username), password: percentDecode(password) }),
        },
        destination: { host, port },
        // Nagle's algorithm would hold a request back until the previous one has been acknowledged.
        set_tcp_nodelay: true,
        timeout: SLOW_STEP_TIMEOUT_MS,
      });
      return socket;
    } catch (error) {
      const isRejection = error instanceof SocksClientError && /reject|auth/i.test(error.message);
      if (!isRejection) throw this.#unreachable(error);
      const where = { proxy: this.#name, address: `${host}:${port}` };
      const message = tunnelMessage('proxyRefused', { ...where, details: error.message });
      throw /auth/i.test(error.message) ? loginRejected(message) : failed(message);
    }
  }

  #refused(where: string, status: number, statusText: string): CodedError {
    const details = `${status} ${statusText}`.trim();
    const message = tunnelMessage('proxyRefused', { proxy: this.#name, address: where, details });
    if (status === AUTHENTICATION_REQUIRED) return loginRejected(message);
    return failed(message, tunnelMessage('proxyRefusedHint'));
  }

  #unreachable(error: unknown): CodedError {
    const message = tunnelMessage('proxyUnreachable', {
      proxy: this.#name,
      cause: errorMessage(error),
    });
    return failed(message, tunnelMessage('proxyUnreachableHint'));
  }
}

function loginRejected(message: Text): CodedError {
  return new LoginRejected('Unavailable', message, { hint: tunnelMessage('proxyLoginHint') });
}

function failed(message: Text, hint?: Text): CodedError {
  return new CodedError<ContractErrorCode>(
    'Unavailable',
    message,
    hint === undefined ? {} : { hint },
  );
}

function parseProxy(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url !== null && /^(https?|socks(4a?|5h?)?):$/.test(url.protocol) && url.hostname !== '')
    return url;
  throw failure(
    'InvalidArgument',
    tunnelMessage('invalidProxy', { text: text.replace(/\/\/.*@/, '//…@') }),
    tunnelMessage('invalidProxyHint'),
  );
}
