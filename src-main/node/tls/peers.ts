import type { Server } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { CodedError } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { sharedSourcePort } from '#base/source-port.ts';
import { connectTls } from '#base/tls-client.ts';
import { isFor, refusalOf } from './admission.ts';
import { CredentialFiles } from './credentials.ts';
import { certifiedName, type PeerTlsOptions } from './options.ts';
import { createSecureServer } from './server.ts';

/** TLS between members. Each member both accepts and opens connections. */
export class SecurePeers {
  readonly #options: PeerTlsOptions;
  readonly #logger: Logger;
  readonly #serving: CredentialFiles;
  readonly #connecting: CredentialFiles;

  constructor(options: PeerTlsOptions, logger: Logger) {
    const { ownCert, ownKey } = options;
    this.#options = options;
    this.#logger = logger;
    this.#serving = new CredentialFiles(options, logger);
    this.#connecting =
      ownCert === undefined
        ? this.#serving
        : new CredentialFiles({ ...options, cert: ownCert, key: ownKey }, logger);
  }

  /** Throws TlsFile if the files that the flags name can't be used. */
  async check(): Promise<void> {
    await this.#serving.check();
    await this.#connecting.check();
  }

  /** A peer on a Unix socket has no address to check against its certificate. */
  createServer(serve: (socket: TLSSocket) => void, isUnix = false): Server {
    const checksAddresses = this.#options.checksAddresses && !isUnix;
    return createSecureServer(
      { files: this.#serving, logger: this.#logger, checksAddresses },
      serve,
    );
  }

  /** The socket emits 'secureConnect' if the peer's certificate is valid for the address, and 'error' otherwise. */
  connect(
    address: { host: string; port: number; path?: string | undefined },
    carrier?: Duplex,
  ): TLSSocket {
    const { port, path } = address;
    const host = certifiedName(address);
    const { context, revoked } = this.#connecting.current();
    const socket: TLSSocket = connectTls(host, {
      ...context,
      ...(path === undefined ? { port, ...sharedSourcePort(host) } : { path }),
      ...(carrier && { socket: carrier }),
      // Self-signed peer certificates cannot be verified.
      rejectUnauthorized: this.#options.selfSigned === undefined,
      checkServerIdentity: () => {
        const certificate = socket.getPeerX509Certificate();
        const reason =
          certificate === undefined || !isFor(certificate, host)
            ? `the certificate is not for ${host}, but for ${certificate?.subjectAltName}`
            : refusalOf(certificate, revoked, this.#options);
        return reason === undefined ? undefined : new CodedError('PeerCertificate', reason);
      },
    });
    return socket.setNoDelay(true);
  }
}
