import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { errorMessage } from '#base/errors.ts';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import type { Logger } from '#base/logger.ts';
import type { Backend } from '../api/backend.ts';
import type { WebAccess } from '../config/web-access.ts';
import { ETCD_API_VERSION } from '../version.ts';
import { allowOrigin, DEFAULT_ACCESS, refusalOf } from './access.ts';
import type { JsonCalls } from './calls.ts';
import { CHECKS, runChecks } from './checks.ts';
import { debugVars } from './debug-vars.ts';
import { unhealthyReason } from './health.ts';
import { recordV2 } from './http-records.ts';
import { type HealthCounters, type NodeMetrics, renderMetrics } from './metrics.ts';
import { respond } from './respond.ts';
import type { V2Api } from './v2/api.ts';

export interface GatewayDeps {
  logger: Logger;
  access?: WebAccess;
  /** Undefined with --enable-grpc-gateway=false. */
  calls?: JsonCalls | undefined;
  /** Set with --enable-v2. */
  v2?: V2Api | undefined;
  /** Returns the metrics that Backend does not provide. Called on each scrape. */
  metrics?: () => NodeMetrics;
}

const pack = promisify<string, Buffer>(gzip);

type Handler = (url: URL, response: ServerResponse) => void | Promise<void>;

/** Serves HTTP/1.1 on the client port, as etcd does: health, version, metrics and the JSON API. */
export function createGateway(backend: Backend, deps: GatewayDeps): RequestListener {
  const gateway = new Gateway(backend, deps);
  return (request, response) => {
    gateway.handle(request, response).catch((error: unknown) => {
      deps.logger.error('an HTTP request failed', {
        url: request.url,
        error: errorMessage(error),
      });
      if (!response.headersSent) respond(response, 500, 'Internal Server Error\n');
      else response.destroy();
    });
  };
}

class Gateway {
  readonly #backend: Backend;
  readonly #deps: GatewayDeps;
  readonly #counters: HealthCounters = { success: 0, failures: 0 };
  readonly #startTimeMs = Date.now() - process.uptime() * 1000;
  readonly #routes: ReadonlyMap<string, Handler>;

  constructor(backend: Backend, deps: GatewayDeps) {
    this.#backend = backend;
    this.#deps = deps;
    this.#routes = new Map<string, Handler>([
      ['/health', (url, response) => this.#health(url, response)],
      ['/version', (_, response) => this.#version(response)],
      ['/metrics', (_, response) => this.#metrics(response)],
      ['/debug/vars', (_, response) => respondJson(response, 200, debugVars(backend))],
      ...this.#checkRoutes(),
    ]);
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { access = DEFAULT_ACCESS, calls, v2 } = this.#deps;
    const refusal = refusalOf(request, access);
    if (refusal !== undefined) {
      this.#deps.logger.warn('rejected an HTTP request', { reason: refusal.text.trim() });
      request.resume();
      return respond(response, refusal.status, refusal.text);
    }
    allowOrigin(response, request.headers.origin, access);
    const path = pathOf(request);
    request.url = path;
    // Redirects repeated slashes, as Go's server does. They occur when an endpoint is configured with a trailing slash.
    if (/^[^?]*\/\//.test(path)) {
      request.resume();
      response.setHeader(
        'location',
        path.replace(/^[^?]*/, (all) => all.replace(/\/{2,}/g, '/')),
      );
      return respond(response, 307, '');
    }
    if (calls !== undefined && /^\/v3(?:beta)?\//.test(path) && request.method !== 'OPTIONS') {
      return calls.handle(path.replace(/^\/v3beta/, '/v3').replace(/\?.*/s, ''), request, response);
    }
    if (v2 !== undefined && path.startsWith('/v2/') && request.method !== 'OPTIONS') {
      const { requests } = this.#backend;
      if (requests?.isOn) recordV2(requests, request, response);
      return v2.handle(request, response);
    }
    const url = urlOf(request);
    // Drains the unused body, which would otherwise block the connection.
    request.resume();
    if (request.method === 'OPTIONS') return respond(response, 200, '');
    if (url === undefined) return respond(response, 400, 'Bad Request\n');
    const route = this.#routes.get(url.pathname);
    if (route === undefined) return respond(response, 404, '404 page not found\n');
    if (request.method !== 'GET') {
      response.setHeader('allow', 'GET');
      return respond(response, 405, 'Method Not Allowed\n');
    }
    await route(url, response);
  }

  async #health(url: URL, response: ServerResponse): Promise<void> {
    const reason = await unhealthyReason(this.#backend, {
      excludedAlarms: new Set(url.searchParams.getAll('exclude')),
      serializable: url.searchParams.get('serializable') === 'true',
    });
    const healthy = reason === '';
    this.#counters[healthy ? 'success' : 'failures']++;
    if (!healthy) this.#deps.logger.warn('the health check failed', { reason });
    respondJson(response, healthy ? 200 : 503, { health: String(healthy), reason });
  }

  /** Returns a route for each probe, and one for each of its checks. */
  #checkRoutes(): [string, Handler][] {
    return Object.entries(CHECKS).flatMap(([probe, checks]) => {
      const all = Object.entries(checks);
      const route = (path: string, some: typeof all): [string, Handler] => [
        path,
        async ({ searchParams }, response) => {
          const excluded = new Set(searchParams.getAll('exclude'));
          const asked = some.filter(([name]) => !excluded.has(name));
          const { ok, details } = await runChecks(this.#backend, asked);
          const text = searchParams.has('verbose') ? `${details}ok\n` : 'ok\n';
          respond(response, ok ? 200 : 503, ok ? text : details);
        },
      ];
      return [route(probe, all), ...all.map((check) => route(`${probe}/${check[0]}`, [check]))];
    });
  }

  #version(response: ServerResponse): void {
    const cluster = this.#backend.state.clusterVersion() ?? ETCD_API_VERSION;
    respondJson(response, 200, {
      etcdserver: ETCD_RELEASE,
      etcdcluster: cluster,
      storage: cluster,
    });
  }

  /**
   * Uses gzip if the client accepts it, as Prometheus does, because the text is very repetitive. The app prefers a
   * minimal response (RFC 7240), which costs both sides a fraction of the CPU time.
   */
  async #metrics(response: ServerResponse): Promise<void> {
    const node = this.#deps.metrics?.();
    const { headers } = response.req;
    const isMinimal = /\breturn=minimal\b/.test(headers.prefer?.toString() ?? '');
    const options = { startTimeMs: this.#startTimeMs, isMinimal };
    const text = renderMetrics(this.#backend, this.#counters, node, options);
    const isPacked = /\bgzip\b/.test(headers['accept-encoding']?.toString() ?? '');
    const body = isPacked ? await pack(text) : text;
    if (isPacked) response.setHeader('content-encoding', 'gzip');
    respond(response, 200, body, 'text/plain; version=0.0.4; charset=utf-8');
  }
}

/** Returns the path. Some clients send an absolute URL in the request line. */
function pathOf({ url = '/' }: IncomingMessage): string {
  return url.replace(/^https?:\/\/[^/?]*/i, '') || '/';
}

function urlOf({ url = '/' }: IncomingMessage): URL | undefined {
  const base = 'http://node.invalid';
  return URL.canParse(url, base) ? new URL(url, base) : undefined;
}

function respondJson(response: ServerResponse, status: number, body: unknown): void {
  respond(response, status, JSON.stringify(body), 'application/json');
}
