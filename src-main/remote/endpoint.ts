import { posix } from 'node:path';
import { readAddress, readSocket, type SocketAddress } from '#contract/clusters/address.ts';
import { remoteMessage } from '#messages/remote.ts';
import { failure } from './failure.ts';

/** The size of sun_path on Linux, without its terminator. Node would silently truncate a longer path. */
const MAX_SOCKET_PATH_BYTES = 107;

export interface Endpoint {
  /** The canonical form: scheme://host:port, or unix:///path. */
  url: string;
  /** host:port, the host in brackets if it is an IPv6 address; or the absolute path of a unix socket. */
  address: string;
  secure: boolean;
}

/** Parses an endpoint. The default scheme is http, and a socket is relative to the working directory. Throws InvalidArgument. */
export function parseEndpoint(text: string): Endpoint {
  const socket = readSocket(text);
  if (socket !== null) return socketEndpoint(socket);
  const found = readAddress(text);
  if (found === null) {
    throw failure('InvalidArgument', remoteMessage('invalidEndpoint', { text }));
  }
  const { scheme, address } = found;
  return { url: `${scheme ?? 'http'}://${address}`, address, secure: scheme === 'https' };
}

function socketEndpoint({ path, isSecure }: SocketAddress): Endpoint {
  const address = isSocketPath(path) ? path : posix.resolve(path);
  if (Buffer.byteLength(address) > MAX_SOCKET_PATH_BYTES) {
    const message = remoteMessage('socketPathTooLong', {
      path: address,
      max: MAX_SOCKET_PATH_BYTES,
    });
    const hint = remoteMessage('socketPathTooLongHint');
    throw failure('InvalidArgument', message, hint);
  }
  return { url: `${isSecure ? 'unixs' : 'unix'}://${address}`, address, secure: isSecure };
}

/** Returns whether an endpoint's `address` is a unix socket. */
export function isSocketPath(address: string): boolean {
  return address.startsWith('/');
}

/** Returns the name that the server's certificate must have. For a socket it is the file name, as in etcdctl. */
export function certificateName({ address }: Endpoint): string {
  if (!isSocketPath(address)) return hostAndPort(address).host;
  return posix.basename(address).replace(/:\d+$/, '');
}

export function isLoopback(endpoint: Endpoint): boolean {
  return /^(127\.\d+\.\d+\.\d+|localhost|\[::1\]):\d+$/.test(endpoint.address);
}

/** Splits host:port. An IPv6 host loses its brackets, as the socket API requires. */
export function hostAndPort(address: string): { host: string; port: number } {
  const at = address.lastIndexOf(':');
  const host = address.slice(0, at).replace(/^\[|\]$/g, '');
  return { host, port: Number(address.slice(at + 1)) };
}
