/** A minimal Kubernetes API client that reads objects and forwards ports. */

import { type Agent, type IncomingMessage, request } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { WebSocket } from 'ws';
import type { z } from 'zod';
import type { Disposable } from '../../base/disposable.ts';
import { CodedError } from '../../base/errors.ts';
import { remoteMessage } from '../../messages/remote.ts';
import { apiAgent, TIMEOUT_MS } from './api-agent.ts';
import { type Credentials, credentialsOf } from './credentials.ts';
import { apiFailure, unreachable } from './errors.ts';
import { ForwardedPort, PORT_PROTOCOL } from './forwarded-port.ts';
import { Kubeconfig } from './kubeconfig.ts';

const OK = 200;
/** Credentials are renewed this long before they expire. */
const EARLY_MS = 10_000;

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
  readonly #place: KubeTarget;
  #login: Promise<Login> | null = null;

  constructor(place: KubeTarget) {
    this.#place = place;
  }

  async namespace(): Promise<string> {
    return (await this.#loggedIn()).namespace;
  }

  /** Reads an object. Throws KubeForbidden, Unauthenticated, Unavailable or NotFound. */
  get<T>(path: string, schema: z.ZodType<T>): Promise<T> {
    return this.#withLogin(async (login) => {
      const { agent, credentials } = login;
      const headers = { ...credentials.headers, 'accept-encoding': 'gzip' };
      const pending = request(target(login, 'http:', path), {
        agent,
        headers,
        timeout: TIMEOUT_MS,
      });
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        pending.once('response', resolve).once('error', reject);
        pending
          .once('timeout', () => pending.destroy(new Error(String(remoteMessage('timedOut')))))
          .end();
      });
      const body = await bodyOf(response);
      if (response.statusCode !== OK) throw apiFailure(response.statusCode ?? 0, body);
      return schema.parse(JSON.parse(body));
    });
  }

  /** Connects to a pod's port, like `kubectl port-forward`. Throws the same errors as `get`. */
  forward(namespace: string, pod: string, port: number): Promise<Duplex> {
    return this.#withLogin(async (login) => {
      const path = `/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${port}`;
      const socket = new WebSocket(target(login, 'ws:', path), [PORT_PROTOCOL], {
        agent: login.agent,
        headers: login.credentials.headers,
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
  async #withLogin<T>(action: (login: Login) => Promise<T>): Promise<T> {
    const isFresh = this.#login === null;
    const login = await this.#loggedIn();
    try {
      return await action(login);
    } catch (error) {
      const isUnknown = error instanceof CodedError && error.code === 'Unauthenticated';
      if (!isUnknown || isFresh) throw unreachable(login.server, error);
      this.dispose();
      return this.#withLogin(action);
    }
  }

  async #loggedIn(): Promise<Login> {
    const expiresAtMs = (await this.#login)?.credentials.expiresAtMs ?? Number.POSITIVE_INFINITY;
    if (expiresAtMs - EARLY_MS < Date.now()) this.dispose();
    if (this.#login !== null) return this.#login;
    const login = logIn(this.#place);
    this.#login = login;
    // A failed login is not cached.
    login.catch(() => {
      if (this.#login === login) this.#login = null;
    });
    return login;
  }
}

async function logIn({ kubeconfig, context }: KubeTarget): Promise<Login> {
  const found = new Kubeconfig(kubeconfig).context(context);
  const credentials = await credentialsOf(found);
  const server = new URL(found.cluster.server);
  const agent = await apiAgent(server, found.cluster, credentials);
  return { server, namespace: found.namespace, credentials, agent };
}

/** The agent handles TLS, so the URL always has the plain-text protocol. */
function target({ server }: Login, protocol: 'http:' | 'ws:', path: string): URL {
  return new URL(`${protocol}//${server.host}${server.pathname.replace(/\/$/, '')}${path}`);
}

function bodyOf(response: IncomingMessage): Promise<string> {
  const isGzipped = response.headers['content-encoding'] === 'gzip';
  return text(isGzipped ? response.pipe(createGunzip()) : response);
}
