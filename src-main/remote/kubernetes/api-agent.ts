import { once } from 'node:events';
import { Agent } from 'node:http';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { connectTls } from '#base/tls-client.ts';
import { isLoopback } from '../endpoint.ts';
import { clientTlsContext } from '../tls/tls-context.ts';
import { tunnelThrough } from '../tunnels/fallback-tunnel.ts';
import { environmentProxy } from '../tunnels/proxy-env.ts';
import { ProxyTunnel } from '../tunnels/proxy-tunnel.ts';
import type { Tunnel } from '../tunnels/tunnel.ts';
import { type Credentials, material } from './credentials.ts';
import type { KubeCluster } from './kubeconfig.ts';

export const TIMEOUT_MS = 10_000;
const HTTPS_PORT = 443;
const HTTP_PORT = 80;

/** Creates the agent for HTTP and WebSocket requests to the API server. It handles TLS and proxies. */
export async function apiAgent(
  server: URL,
  cluster: KubeCluster,
  { cert, key }: Credentials,
): Promise<Agent> {
  const isSecure = server.protocol === 'https:';
  const host = server.hostname.replace(/^\[|\]$/g, '');
  const port = Number(server.port || (isSecure ? HTTPS_PORT : HTTP_PORT));
  const proxy = proxyTo(server, port, cluster['proxy-url']);
  const { 'certificate-authority-data': data, 'certificate-authority': path } = cluster;
  const serverName = cluster['tls-server-name'] || host;
  const tls = {
    secureContext: isSecure
      ? clientTlsContext({ ca: await material(data, path), cert, key })
      : undefined,
    rejectUnauthorized: !cluster['insecure-skip-tls-verify'],
  };
  const dial = async (): Promise<Duplex> => {
    const direct = () => ready(connect({ host, port, noDelay: true }), 'connect');
    const socket = await (proxy?.open(host, port) ?? direct());
    return isSecure ? ready(connectTls(serverName, { ...tls, socket }), 'secureConnect') : socket;
  };
  return Object.assign(new Agent({ keepAlive: true }), {
    createConnection(_: unknown, done: (error: unknown, socket?: Duplex) => void): void {
      dial().then((socket) => done(null, socket), done);
    },
  });
}

async function ready<T extends Duplex>(socket: T, event: string): Promise<T> {
  try {
    await once(socket, event, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** The proxy in the kubeconfig takes precedence over a proxy in the environment. */
function proxyTo(server: URL, port: number, given: string | null | undefined): Tunnel | null {
  if (given) return new ProxyTunnel(given, 'kubeconfig proxy-url');
  const address = `${server.hostname}:${port}`;
  if (isLoopback({ url: server.href, address, secure: true })) return null;
  const found = environmentProxy(
    address,
    process.env,
    server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY',
  );
  return found === null ? null : tunnelThrough(found);
}
