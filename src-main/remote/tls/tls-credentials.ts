import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import { connectTls } from '#base/tls-client.ts';
import type { TlsMaterial } from './tls-material.ts';

/**
 * TLS credentials that support IP addresses. grpc-js's own credentials send the address as the SNI name, which TLS
 * forbids and Node rejects.
 */
export class TlsCredentials extends ChannelCredentials {
  readonly #host: string;
  readonly #options: ConnectionOptions;

  /** `host` is the name or address that the server's certificate must be valid for. */
  constructor({ context, skipVerify }: TlsMaterial, host: string) {
    super();
    this.#host = host;
    this.#options = {
      secureContext: context,
      rejectUnauthorized: !skipVerify,
      ALPNProtocols: ['h2'],
    };
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(
    _target: unknown,
    _options: unknown,
    callCredentials: CallCredentials = CallCredentials.createEmpty(),
  ): ReturnType<ChannelCredentials['_createSecureConnector']> {
    return {
      connect: async (socket) => ({ socket: await this.#secured(socket), secure: true }),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials,
      // The transport times the handshake, and owns the socket.
      destroy: () => {},
    };
  }

  #secured(socket: Socket): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error) => {
        socket.destroy();
        reject(error);
      };
      const secured = connectTls(this.#host, { ...this.#options, socket });
      secured.once('secureConnect', () => resolve(secured));
      secured.on('error', fail);
      secured.once('close', () => fail(new Error('the connection was closed')));
    });
  }
}
