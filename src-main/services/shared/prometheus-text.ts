/** Reads the values that etcd exposes only as Prometheus metrics. */
import { type ClientRequest, request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIP } from 'node:net';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { Access } from '#remote/access.ts';
import { certificateName, isLoopback, isSocketPath, parseEndpoint } from '#remote/endpoint.ts';
import { TlsAgent } from '#remote/tls/tls-agent.ts';
import { isDistant } from './distance.ts';

const TIMEOUT_MS = 1_500;
const MAX_BYTES = 4 * 1024 * 1024;
const HTTP_OK = 200;
const LINE = /^([A-Za-z_:][\w:]*)(?:\{([^}]*)\})? (\S+)/gm;
/** Keeps a connection from one scrape to the next, as Node's global agent does. */
const TLS_AGENT = new TlsAgent({ keepAlive: true, timeout: 5_000 });

/** One scrape. `value` sums a metric over all labels, and `by` sums it for each value of one label. */
export class Metrics {
  readonly #sums = new Map<string, number>();
  readonly #labelled = new Map<string, { labels: string; value: number }[]>();

  constructor(text: string) {
    for (const [, name = '', labels = '', number] of text.matchAll(LINE)) {
      const value = Number(number);
      const sum = (this.#sums.get(name) ?? 0) + value;
      if (!Number.isFinite(sum)) continue;
      this.#sums.set(name, sum);
      if (labels === '') continue;
      this.#labelled.getOrInsert(name, []).push({ labels, value });
    }
  }

  value(name: string): number | null {
    return this.#sums.get(name) ?? null;
  }

  /** `having` limits the sums to the samples with that label, such as `grpc_code="OK"`. */
  by(name: string, label: string, having = ''): Map<string, number> {
    const found = new Map<string, number>();
    const pattern = new RegExp(`(?:^|,)${label}="([^"]*)"`);
    for (const { labels, value } of this.#labelled.get(name) ?? []) {
      const key = pattern.exec(labels)?.[1];
      if (key === undefined || !labels.includes(having)) continue;
      const sum = found.get(key);
      // V8's substring would keep the entire scrape in memory for as long as a caller keeps the key.
      found.set(sum === undefined ? Buffer.from(key).toString() : key, (sum ?? 0) + value);
    }
    return found;
  }
}

/** Sends a GET request to a member. Rejects unless the status is 200. */
export function readText(
  url: string,
  path: string,
  access: Access,
  signal: AbortSignal = AbortSignal.timeout(TIMEOUT_MS),
): Promise<string> {
  return new Promise((resolve, reject) => {
    const request = open(url, path, access, signal, (response) => {
      if (response.statusCode !== HTTP_OK) {
        response.destroy(new Error(`HTTP ${response.statusCode}`));
      }
      const isPacked = response.headers['content-encoding'] === 'gzip';
      const body = isPacked ? pipeline(response, createGunzip(), () => {}) : response;
      const chunks: Buffer[] = [];
      let bytes = 0;
      body.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > MAX_BYTES) body.destroy(new Error('the metrics are larger than expected'));
      });
      body.on('end', () => resolve(Buffer.concat(chunks).toString()));
      body.on('error', reject);
    });
    request.on('error', reject);
    request.end();
  });
}

/** Sends the request through the same tunnel, and with the same certificates, as the cluster's gRPC connections. */
function open(
  url: string,
  path: string,
  access: Access,
  signal: AbortSignal,
  onResponse: (response: IncomingMessage) => void,
): ClientRequest {
  const endpoint = parseEndpoint(url);
  const socketPath = access.socketTo(endpoint);
  const isSocket = isSocketPath(endpoint.address);
  const target = `${isSocket ? `${endpoint.secure ? 'https' : 'http'}://localhost` : url}${path}`;
  const { ms: roundTripMs } = access.roundTrip;
  const isLocal = socketPath === null && isLoopback(endpoint) && !isDistant({ roundTripMs });
  const options = {
    signal,
    headers: {
      // Compression shrinks about 100 kB to 5 kB, but only costs CPU time on this machine.
      ...(isLocal ? {} : { 'accept-encoding': 'gzip' }),
      // Raftdeck's nodes then omit the lines that are zero, and etcd ignores it.
      prefer: 'return=minimal',
    },
    ...(socketPath === null ? {} : { socketPath }),
  };
  if (!endpoint.secure) return httpRequest(target, options, onResponse);
  const { context, serverName, skipVerify } = access.tls();
  const tls = {
    secureContext: context,
    rejectUnauthorized: !skipVerify,
    servername: serverName ?? certificateName(endpoint),
    agent: TLS_AGENT,
  };
  // A proxy chooses its virtual host by this header.
  const hasHostName = serverName !== null && isIP(serverName) === 0;
  const headers = { ...options.headers, ...(hasHostName && { host: serverName }) };
  return httpsRequest(target, { ...options, ...tls, headers }, onResponse);
}
