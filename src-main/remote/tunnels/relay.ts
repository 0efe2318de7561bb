/** Gives an external client a local port that forwards to a member, through the connection's tunnel and TLS. */
import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { Disposable } from '#base/disposable.ts';
import { connectTls } from '#base/tls-client.ts';
import type { Access } from '../access.ts';
import { certificateName, type Endpoint, hostAndPort, isSocketPath } from '../endpoint.ts';

/** PEM texts. The relay presents this certificate, and accepts only clients that have one from the same CA. */
export interface RelayIdentity {
  ca: string;
  cert: string;
  key: string;
}

/**
 * The relay terminates TLS, because a client that dials 127.0.0.1 cannot verify the member's own name. That also keeps
 * the connection's private key in this process. It requires its certificate even if the member has no TLS, because
 * every user of this machine can reach the port.
 */
export class Relay implements Disposable {
  readonly #endpoint: Endpoint;
  readonly #access: Access;
  readonly #onError: (error: unknown) => void;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  /** `onError` receives each failure to reach the member. */
  constructor(
    endpoint: Endpoint,
    access: Access,
    identity: RelayIdentity,
    onError: (error: unknown) => void,
  ) {
    this.#endpoint = endpoint;
    this.#access = access;
    this.#onError = onError;
    this.#server = createServer(
      { ...identity, requestCert: true, ALPNProtocols: ['h2', 'http/1.1'] },
      (socket) => void this.#forward(socket),
    );
    this.#server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket);
      socket.setNoDelay().once('close', () => this.#sockets.delete(socket));
    });
  }

  /** Resolves with the local URL. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    return `https://127.0.0.1:${port}`;
  }

  dispose(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #forward(client: TLSSocket): Promise<void> {
    client.on('error', () => {});
    try {
      const member = await this.#dial();
      if (client.destroyed) {
        member.destroy();
        return;
      }
      const protocol = client.alpnProtocol || null;
      const upstream = this.#endpoint.secure ? this.#secure(member, protocol) : member;
      upstream.once('error', (error) => {
        // Once the member has responded, the client reports a broken connection itself.
        if (client.bytesWritten === 0 && !client.destroyed) this.#onError(error);
      });
      pipeline(client, upstream, client, () => member.destroy());
    } catch (error) {
      this.#onError(error);
      client.destroy();
    }
  }

  async #dial(): Promise<Duplex> {
    const { address } = this.#endpoint;
    const forwarder = this.#access.forwarderTo(this.#endpoint);
    if (forwarder !== null) return forwarder.open(address);
    return isSocketPath(address) ? connect(address) : connect(hostAndPort(address)).setNoDelay();
  }

  #secure(socket: Duplex, protocol: string | null): TLSSocket {
    const { context, serverName, skipVerify } = this.#access.tls();
    return connectTls(serverName ?? certificateName(this.#endpoint), {
      socket,
      secureContext: context,
      rejectUnauthorized: !skipVerify,
      ALPNProtocols: protocol === null ? undefined : [protocol],
    });
  }
}
