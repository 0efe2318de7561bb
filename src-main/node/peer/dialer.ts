import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { CodedError } from '#base/errors.ts';
import { isSelfConnected, sharedSourcePort } from '#base/source-port.ts';
import type { PeerHello } from '#proto/raftdeck/raft.ts';
import type { SecurePeers } from '../tls/peers.ts';
import { type ConnectionKind, hello, readHello } from './handshake.ts';
import { HANDSHAKE_TIMEOUT_MS, type PeerAddress, type PeerIdentity } from './types.ts';

/** Opens a socket without TLS, even to a secure address. */
export function connectPlain({ host, port, path }: PeerAddress): Socket {
  const tcp = { host, port, noDelay: true, ...sharedSourcePort(host) };
  return connect(path === undefined ? tcp : { path });
}

/** Opens outgoing connections to other members. */
export class PeerDialer {
  readonly #self: PeerIdentity;
  readonly #tls: SecurePeers | undefined;

  constructor(self: PeerIdentity, tls?: SecurePeers) {
    this.#self = self;
    this.#tls = tls;
  }

  /**
   * Connects and performs the handshake. Rejects with PeerRefused if the peer rejects the connection, or with
   * PeerRemovedUs if it reports that this member was removed from the cluster. TLS runs over `carrier`, if one is given.
   */
  async dial(
    address: PeerAddress,
    kind: ConnectionKind,
    carrier?: Duplex,
  ): Promise<{ socket: Socket; reply: PeerHello }> {
    const socket = this.#connect(address, carrier);
    // Node leaves a socket open after a TLS error. The socket's user reports the error.
    socket.on('error', (error) => socket.destroy(error));
    try {
      await new Promise<void>((resolve, reject) => {
        socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () =>
          reject(new CodedError('PeerProtocol', 'peer connection timed out')),
        );
        socket.once(address.secure ? 'secureConnect' : 'connect', resolve).once('error', reject);
        socket.once('close', () =>
          reject(new CodedError('PeerProtocol', 'peer closed the connection')),
        );
      });
      if (isSelfConnected(socket)) throw new CodedError('PeerProtocol', 'peer does not listen');
      socket.setTimeout(0);
      socket.write(hello(this.#self, address.id, kind));
      const reply: PeerHello = await readHello(socket);
      if (reply.refuse !== '') {
        const known = reply.removed && reply.clusterId === this.#self.clusterId;
        throw new CodedError(known ? 'PeerRemovedUs' : 'PeerRefused', reply.refuse);
      }
      return { socket, reply };
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  #connect(address: PeerAddress, carrier: Duplex | undefined): Socket {
    if (!address.secure) return connectPlain(address);
    if (this.#tls === undefined) throw new Error('peer TLS is not configured');
    return this.#tls.connect(address, carrier);
  }
}
