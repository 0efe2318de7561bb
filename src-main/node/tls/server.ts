import { constants } from 'node:crypto';
import type { Server } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { addressRefusal, commonNameOf, refusalOf } from './admission.ts';
import type { CredentialFiles } from './credentials.ts';
import { requiresCertificates } from './options.ts';

/** A connection is closed if its handshake takes longer. */
const HANDSHAKE_TIMEOUT_MS = 10_000;

export interface SecureServerOptions {
  readonly files: CredentialFiles;
  readonly logger: Logger;
  /** The protocols to offer through ALPN. */
  readonly protocols?: string[];
  /** See `addressRefusal`. */
  readonly checksAddresses?: boolean;
  readonly handshakeTimeoutMs?: number;
}

/**
 * Passes each accepted connection to `serve`, with the common name of its certificate if --client-cert-auth is set.
 * Throws TlsFile.
 */
export function createSecureServer(
  { files, logger, protocols, checksAddresses = false, handshakeTimeoutMs }: SecureServerOptions,
  serve: (socket: TLSSocket, commonName: string | undefined) => void,
): Server {
  const { options } = files;
  const requestCert = requiresCertificates(options);
  let credentials = files.current();
  const contextOf = () => ({
    ...credentials.context,
    // RFC 9113, 9.2.1 forbids renegotiation. A resumed session could reuse a certificate that has since been revoked.
    secureOptions:
      constants.SSL_OP_NO_RENEGOTIATION | (requestCert ? constants.SSL_OP_NO_TICKET : 0),
  });
  const server = createServer({
    ...contextOf(),
    noDelay: true,
    requestCert,
    // Certificates are checked below, where the reason for a rejection can be logged.
    rejectUnauthorized: false,
    handshakeTimeout: handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS,
    ...(protocols && { ALPNProtocols: protocols }),
  });
  server.prependListener('connection', () => {
    const now = files.current();
    if (now === credentials) return;
    credentials = now;
    server.setSecureContext(contextOf());
  });
  const refuse = (socket: TLSSocket, reason: string): void => {
    logger.warn('a connection was refused by TLS', { remote: socket.remoteAddress, reason });
    socket.destroy();
  };
  server.on('tlsClientError', (error: NodeJS.ErrnoException & { reason?: string }, socket) => {
    // A port check disconnects immediately, which is not worth a warning.
    if (error.code === 'ECONNRESET') socket.destroy();
    // `reason` is OpenSSL's message without its source location.
    else refuse(socket, error.reason ?? errorMessage(error));
  });
  server.on('secureConnection', (socket) => {
    closeOnError(socket, logger);
    const certificate = requestCert ? socket.getPeerX509Certificate() : undefined;
    const admit = (reason: string | undefined): void => {
      if (reason !== undefined) refuse(socket, reason);
      else if (!socket.destroyed)
        serve(
          socket,
          options.clientCertAuth && certificate ? commonNameOf(certificate) : undefined,
        );
    };
    if (!requestCert) return admit(undefined);
    if (certificate === undefined) return admit('no certificate was presented');
    const checkIdentity = (): void => {
      const reason = refusalOf(certificate, credentials.revoked, options);
      if (reason !== undefined || !checksAddresses) admit(reason);
      else void addressRefusal(certificate, remoteAddress(socket)).then(admit);
    };
    if (socket.authorized) return checkIdentity();
    const error = String(socket.authorizationError);
    const reject = (): void => admit(`its certificate: ${error}`);
    if (error !== 'INVALID_PURPOSE') return reject();
    // OpenSSL is stricter about usages than etcd. The import is lazy, because the ASN.1 library is large.
    void import('#certificates/client-chain.ts').then(({ isValidClient }) => {
      const trusted = [credentials.context.ca ?? []].flat().map(String);
      if (isValidClient(certificate, trusted, new Date())) checkIdentity();
      else reject();
    }, reject);
  });
  return server;
}

/** Logs any error of the socket, such as a damaged TLS record, and closes the socket. */
function closeOnError(socket: TLSSocket, logger: Logger): void {
  socket.on('error', (error: Error & { reason?: string }) => {
    const fields = { remote: socket.remoteAddress, reason: error.reason ?? error.message };
    // A reset has already closed the socket, and is usual for a client that exits. Only OpenSSL's errors have a reason.
    if (socket.destroyed && error.reason === undefined) logger.debug('connection failed', fields);
    else logger.warn('closed a connection after a TLS error', fields);
    socket.destroy();
  });
}

/** Returns an IPv4 address without the prefix that a dual-stack socket adds. */
function remoteAddress(socket: TLSSocket): string {
  return (socket.remoteAddress ?? '').replace(/^::ffff:/, '');
}
