import { isIP } from 'node:net';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';

/**
 * Opens a TLS client connection, and verifies the certificate against `name`, which is a host name or an IP address. SNI
 * cannot carry an address, and Node throws if it is asked to. Without a `socket` or a `path`, `name` is also dialled.
 */
export function connectTls(
  name: string,
  options: Omit<ConnectionOptions, 'host' | 'servername'>,
  { sendsName = true } = {},
): TLSSocket {
  return connect({ ...options, host: name, servername: sendsName && isIP(name) === 0 ? name : '' });
}
