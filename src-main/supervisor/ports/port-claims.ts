/**
 * Reserves TCP ports between choosing and binding them, because two Raftdeck processes that start together would find
 * the same ports free. A claim is a bound UDP socket with the same number. It does not block the node's TCP socket,
 * every process that shares the loopback address sees it, and the system releases it however its owner exits.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { systemErrorCode } from '#base/errors.ts';
import { Sequencer } from '#base/sequencer.ts';
import { LOOPBACK } from '../layout.ts';

/** A claim expires after this long, because its node would have bound the port by then. */
export const CLAIM_MS = 60_000;

const claims = new Map<number, { socket: Socket; expiry: NodeJS.Timeout }>();
/** Keeps this process from mistaking one of its own claims in progress for another's. */
const sequencer = new Sequencer();

/**
 * Claims all of these ports, and returns a function that releases those that this process did not already have.
 * Returns null and claims none if another process has claimed one of them.
 */
export function claimPorts(ports: readonly number[]): Promise<(() => void) | null> {
  return sequencer.take(async () => {
    const added = ports.filter((port) => !claims.has(port));
    for (const port of ports) {
      if (await claim(port)) continue;
      added.forEach(release);
      return null;
    }
    return () => added.forEach(release);
  });
}

/** Returns false if another process has the claim. */
async function claim(port: number): Promise<boolean> {
  if (claims.get(port)?.expiry.refresh() !== undefined) return true;
  const socket = createSocket('udp4').unref();
  try {
    await once(socket.bind({ address: LOOPBACK, port, exclusive: true }), 'listening');
  } catch (error) {
    socket.close();
    // Where UDP is not permitted, the probe of the TCP port alone decides.
    return systemErrorCode(error) !== 'EADDRINUSE';
  }
  const expiry = setTimeout(() => release(port), CLAIM_MS).unref();
  claims.set(port, { socket: socket.on('error', () => {}), expiry });
  return true;
}

function release(port: number): void {
  const held = claims.get(port);
  claims.delete(port);
  clearTimeout(held?.expiry);
  held?.socket.close();
}
