import { isIP, type Socket } from 'node:net';
import { type ConnectionOptions, connect } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import { type Clock, systemClock } from '#base/clock.ts';
import type { TlsMaterial } from './tls-material.ts';

/** Equals gRPC's connect timeout. Without it, a handshake with a server that became unreachable would never end. */
const HANDSHAKE_TIMEOUT_MS = 20_000;

/**
 * TLS credentials that support IP addresses. grpc-js's own credentials send the address as the SNI name, which TLS
 * forbids and Node warns about.
 */
export class TlsCredentials extends ChannelCredentials {
  readonly #options: ConnectionOptions;
  readonly #clock: Clock;

  /** `host` is the name or address that the server's certificate must be valid for. */
  constructor({ context, skipVerify }: TlsMaterial, host: string, clock: Clock = systemClock) {
    super();
    this.#clock = clock;
    this.#options = {
      host,
      servername: isIP(host) === 0 ? host : '',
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
    const pending = new Set<Socket>();
    let isDestroyed = false;
    return {
      connect: async (socket) => {
        pending.add(socket);
        if (isDestroyed) socket.destroy();
        try {
          return { socket: await this.#secured(socket), secure: true };
        } finally {
          pending.delete(socket);
        }
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials,
      // A handshake with a hung server would otherwise keep this process from exiting.
      destroy: () => {
        isDestroyed = true;
        for (const socket of pending) socket.destroy();
      },
    };
  }

  #secured(socket: Socket): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error) => {
        cancelTimer();
        socket.destroy();
        reject(error);
      };
      const late = () => fail(new Error('the TLS handshake timed out'));
      const cancelTimer = this.#clock.setTimer(HANDSHAKE_TIMEOUT_MS, late);
      const secured = connect({ ...this.#options, socket }, () => {
        cancelTimer();
        resolve(secured);
      });
      secured.on('error', fail);
      secured.once('close', () => fail(new Error('the connection was closed')));
    });
  }
}
