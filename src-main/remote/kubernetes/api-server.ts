/** A minimal Kubernetes API client that reads objects and forwards ports. */

import { type Agent, type IncomingMessage, request } from 'node:http';
import { type Duplex, pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { WebSocket } from 'ws';
import type { z } from 'zod';
import { type Clock, sleep, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { hasCode } from '#base/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import { apiAgent, TIMEOUT_MS } from './api-agent.ts';
import { type Credentials, credentialsOf } from './credentials.ts';
import { apiFailure, unreachable } from './errors.ts';
import { ForwardedPort, PORT_PROTOCOL } from './forwarded-port.ts';
import { Kubeconfig } from './kubeconfig.ts';
import { EARLY_MS } from './plugin.ts';

const OK = 200;
const TOO_MANY_REQUESTS = 429;
const SERVER_ERROR = 500;
/** Limits for responses with Retry-After. The count is kubectl's. */
const MAX_RETRIES = 10;
const MAX_RETRY_SECONDS = 30;

export interface KubeTarget {
  /** The default is the file that kubectl would use. */
  kubeconfig?: string | undefined;
  context: string;
}

interface Login {
  server: URL;
  /** The context's default namespace. */
  namespace: string;
  credentials: Credentials;
  agent: Agent;
}

export class ApiServer implements Disposable {
  readonly #kubeTarget: KubeTarget;
  #login: Promise<Login> | null = null;
  readonly #clock: Clock;

  constructor(kubeTarget: KubeTarget, clock: Clock = systemClock) {
    this.#clock = clock;
    this.#kubeTarget = kubeTarget;
  }

  async namespace(): Promise<string> {
    return (await this.#loggedIn()).namespace;
  }

  /** Reads an object. Throws KubeForbidden, Unauthenticated, Unavailable or NotFound. */
  get<T>(path: string, schema: z.ZodType<T>): Promise<T> {
    return this.#withLogin(async (login) => {
      for (let retries = 0; ; retries++) {
        const response = await send(login, path);
        const body = await bodyOf(response);
        const status = response.statusCode ?? 0;
        if (status === OK) return schema.parse(JSON.parse(body));
        const seconds = Number(response.headers['retry-after']);
        const isTransient = status === TOO_MANY_REQUESTS || status >= SERVER_ERROR;
        if (!isTransient || !(seconds <= MAX_RETRY_SECONDS) || retries === MAX_RETRIES) {
          throw apiFailure(status, body);
        }
        await sleep(seconds * 1_000, this.#clock);
      }
    });
  }

  /** Connects to a pod's port, like `kubectl port-forward`. Throws the same errors as `get`. */
  forward(namespace: string, pod: string, port: number): Promise<Duplex> {
    return this.#withLogin(async (login) => {
      const path = `/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${port}`;
      const socket = new WebSocket(target(login, 'ws:', path), [PORT_PROTOCOL], {
        agent: login.agent,
        // ws passes arrays on to Node, although its types do not declare that.
        headers: login.credentials.headers as Record<string, string>,
        handshakeTimeout: TIMEOUT_MS,
        perMessageDeflate: false,
      });
      const stream = new ForwardedPort(socket, { pod, port });
      await new Promise<void>((resolve, reject) => {
        socket.once('open', resolve).once('error', reject);
        socket.once('unexpected-response', (_, response) => {
          const refuse = (body: string) => reject(apiFailure(response.statusCode ?? 0, body));
          bodyOf(response)
            .then(refuse, reject)
            .finally(() => socket.terminate());
        });
      });
      return stream;
    });
  }

  dispose(): void {
    this.#login?.then(
      ({ agent }) => agent.destroy(),
      () => {},
    );
    this.#login = null;
  }

  /**
   * Retries once with fresh credentials after a 401, because they may have expired or been renewed in the kubeconfig.
   */
  async #withLogin<T>(action: (login: Login) => Promise<T>, isRetry = false): Promise<T> {
    const login = await this.#loggedIn(isRetry);
    try {
      return await action(login);
    } catch (error) {
      const isUnknown = hasCode(error, 'Unauthenticated');
      if (!isUnknown || isRetry) throw unreachable(login.server, error);
      this.dispose();
      return this.#withLogin(action, true);
    }
  }

  async #loggedIn(isStale = false): Promise<Login> {
    const expiresAtMs = (await this.#login)?.credentials.expiresAtMs ?? Number.POSITIVE_INFINITY;
    if (expiresAtMs - EARLY_MS < Date.now()) this.dispose();
    if (this.#login !== null) return this.#login;
    const login = logIn(this.#kubeTarget, isStale);
    this.#login = login;
    // A failed login is not cached.
    login.catch(() => {
      if (this.#login === login) this.#login = null;
    });
    return login;
  }
}

async function logIn({ kubeconfig, context }: KubeTarget, isStale: boolean): Promise<Login> {
  const found = new Kubeconfig(kubeconfig).context(context);
  const credentials = await credentialsOf(found, isStale);
  const server = new URL(found.cluster.server);
  const agent = await apiAgent(server, found.cluster, credentials);
  return { server, namespace: found.namespace, credentials, agent };
}

function send(login: Login, path: string): Promise<IncomingMessage> {
  const headers = { ...login.credentials.headers, 'accept-encoding': 'gzip' };
  const options = { agent: login.agent, headers, timeout: TIMEOUT_MS };
  const pending = request(target(login, 'http:', path), options);
  return new Promise((resolve, reject) => {
    pending.once('response', resolve).on('error', reject);
    pending
      .once('timeout', () => pending.destroy(new Error(String(remoteMessage('timedOut')))))
      .end();
  });
}

/** The agent handles TLS, so the URL always has the plain-text protocol. */
function target({ server }: Login, protocol: 'http:' | 'ws:', path: string): URL {
  return new URL(`${protocol}//${server.host}${server.pathname.replace(/\/$/, '')}${path}`);
}

function bodyOf(response: IncomingMessage): Promise<string> {
  const isGzipped = response.headers['content-encoding'] === 'gzip';
  return text(isGzipped ? pipeline(response, createGunzip(), () => {}) : response);
}
