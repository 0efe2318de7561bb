import type { Socket } from 'node:net';
import { CodedError } from '#base/errors.ts';
import type { PeerHello } from '#proto/raftdeck/raft.ts';

/**
 * Closes connections to a member's previous process. A machine that loses power closes no sockets, and TCP only notices
 * when it has data to send, so a caller could wait forever for a response. A handshake from a new process therefore
 * closes all connections to the old one.
 */
export class StaleConnections {
  readonly #sockets = new Map<Socket, Pick<PeerHello, 'from' | 'startMs'>>();

  /** Registers a socket after its handshake, with the peer's hello. */
  register(socket: Socket, { from, startMs }: Pick<PeerHello, 'from' | 'startMs'>): void {
    for (const [other, end] of this.#sockets) {
      if (end.from !== from || end.startMs === startMs) continue;
      other.destroy(new CodedError('PeerProtocol', 'the member has restarted'));
    }
    if (socket.destroyed) return;
    this.#sockets.set(socket, { from, startMs });
    socket.once('close', () => this.#sockets.delete(socket));
  }
}
