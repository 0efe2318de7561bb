/** Diagnoses TLS problems with a separate handshake, because gRPC rarely reports why a connection failed. */

import type { Duplex } from 'node:stream';
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls';
import { type Clock, systemClock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import { connectTls } from '#base/tls-client.ts';
import { remoteMessage } from '#messages/remote.ts';
import { clientTlsContext } from './tls-context.ts';
import type { TlsMaterial } from './tls-material.ts';

/** The HTTP/2 preface and an empty SETTINGS frame. etcd detects the protocol before it responds. */
const PREFACE = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

const FRAME_TYPE_AT = 3;
const SETTINGS_FRAME = 4;

export interface TlsProbe {
  /** Whether the handshake completed. */
  isTls: boolean;
  /** Node's or OpenSSL's code for a certificate error, or null if the certificate is valid. */
  verifyError: string | null;
  /** The error that closed the connection before the server sent any data, or null if data arrived. */
  broken: { code: string | null; message: string } | null;
  /** The names, expiry date and issuer of the server's certificate. */
  names: string;
  validTo: string;
  issuer: string;
  /** The server's certificate, followed by the CAs that it was verified with or that the server sent. */
  chain: PeerCertificate[];
  /** The certificate that the client offers; null if it has none. */
  client: PeerCertificate | null;
}

/** Performs a handshake and reports certificate errors without enforcing them. Never throws. */
export function probeTls(
  socket: Duplex,
  host: string,
  material: Pick<TlsMaterial, 'context' | 'serverName'> | null,
  timeoutMs: number,
  clock: Clock = systemClock,
): Promise<TlsProbe> {
  const result: TlsProbe = {
    isTls: false,
    verifyError: null,
    broken: null,
    names: '',
    validTo: '',
    issuer: '',
    chain: [],
    client: null,
  };
  return new Promise((resolve) => {
    const end = (code: string | null, message: string) => {
      if (message !== '') result.broken ??= { code, message };
      cancelTimer();
      socket.destroy();
      resolve(result);
    };
    const cancelTimer = clock.setTimer(timeoutMs, () =>
      end('ETIMEDOUT', String(remoteMessage('timedOut'))),
    );
    let open: TLSSocket;
    try {
      open = connectTls(material?.serverName ?? host, {
        socket,
        rejectUnauthorized: false,
        ALPNProtocols: ['h2'],
        secureContext: material?.context ?? clientTlsContext({ ca: [] }),
      });
    } catch (error) {
      end(null, errorMessage(error));
      return;
    }
    const own: Partial<PeerCertificate> | null = open.getCertificate();
    if (own?.valid_to !== undefined) result.client = own as PeerCertificate;
    open.once('secureConnect', () => {
      result.isTls = true;
      // The declared type is Error, but the value is a code.
      const { authorizationError } = open;
      if (!open.authorized) result.verifyError = String(authorizationError ?? 'unauthorized');
      Object.assign(result, describe(open.getPeerCertificate()));
      result.chain = chainOf(open.getPeerCertificate(true));
      open.write(PREFACE);
    });
    open.once('data', () => end(null, ''));
    // OpenSSL's full message includes a source location, so only its reason is used.
    open.once('error', (error: NodeJS.ErrnoException & { reason?: string }) =>
      end(error.code ?? null, error.reason ?? error.message),
    );
    open.once('close', () => end(null, String(remoteMessage('closed'))));
  });
}

/** Returns whether the server speaks HTTP/2 without TLS. It sends no request and no credentials. */
export function speaksPlaintext(
  socket: Duplex,
  timeoutMs: number,
  clock: Clock = systemClock,
): Promise<boolean> {
  return new Promise((resolve) => {
    const end = (isPlain: boolean) => {
      cancelTimer();
      socket.destroy();
      resolve(isPlain);
    };
    const cancelTimer = clock.setTimer(timeoutMs, () => end(false));
    socket.once('data', (chunk: Buffer) => end(chunk[FRAME_TYPE_AT] === SETTINGS_FRAME));
    socket.once('error', () => end(false));
    socket.once('close', () => end(false));
    if (socket.destroyed) end(false);
    else socket.write(PREFACE);
  });
}

function chainOf(leaf: DetailedPeerCertificate): PeerCertificate[] {
  const chain: DetailedPeerCertificate[] = [];
  // A root is its own issuer.
  for (let next = leaf; next?.valid_to && !chain.includes(next); next = next.issuerCertificate) {
    chain.push(next);
  }
  return chain;
}

function describe(certificate: PeerCertificate): Pick<TlsProbe, 'names' | 'validTo' | 'issuer'> {
  const { subject, issuer, subjectaltname, valid_to: validTo = '' } = certificate;
  return {
    names: subjectaltname ?? `CN:${String(subject?.CN ?? '?')}`,
    validTo,
    issuer: String(issuer?.CN ?? issuer?.O ?? issuer?.OU ?? ''),
  };
}
