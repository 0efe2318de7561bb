/**
 * Keeps a connection from occupying the port of a local node that does not listen yet. If that port is in the ephemeral
 * range, the system may choose it as the source port, and it would then stay in use for a minute.
 */
import type { Socket } from 'node:net';

/** Returns options for `connect`. On Unix, a socket that Node binds has SO_REUSEADDR, so a listener can share its port. */
export function sharedSourcePort(host: string): { localAddress?: string } {
  return host === '127.0.0.1' ? { localAddress: host } : {};
}

/** TCP connects a socket to itself if the system has chosen the target port as the source port. */
export function isSelfConnected({
  localAddress,
  localPort,
  remoteAddress,
  remotePort,
}: Socket): boolean {
  return localPort !== undefined && localPort === remotePort && localAddress === remoteAddress;
}
