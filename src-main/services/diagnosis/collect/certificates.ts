import { X509Certificate } from 'node:crypto';
import { connect } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import { shownName } from '#common/escapes.ts';
import type { Access } from '#remote/access.ts';
import { certificateName, hostAndPort, parseEndpoint } from '#remote/endpoint.ts';
import type { TlsMaterial } from '#remote/tls/tls-material.ts';
import { probeTls, type TlsProbe } from '#remote/tls/tls-probe.ts';
import type { Certificate, PeerChain, RejectedCertificate } from '../rules/observations.ts';

const TIMEOUT_MS = 3_000;
/** OpenSSL's codes for a certificate that does not chain to a trusted CA. */
const OTHER_ISSUER = /ISSUER|SELF_SIGNED|SIGNATURE/;

export interface Handshake {
  /** Without the server's chain if the handshake failed, or if this connection does not trust the server. */
  certificates: Certificate[];
  rejected: RejectedCertificate | null;
}

/** Returns the certificates that a new connection to a member would use, because an open one outlives their expiry. */
export async function readCertificates(
  url: string,
  access: Access,
  signal: AbortSignal,
): Promise<Handshake> {
  const material = access.tls();
  const probe = await handshake(url, access, material, signal);
  const { chain, client, verifyError } = probe;
  const isTrusted =
    material.skipVerify || verifyError === null || verifyError === 'CERT_HAS_EXPIRED';
  const server = isTrusted ? chain : [];
  const certificates = [
    ...server.map((certificate, i) => describe(i === 0 ? 'server' : 'authority', certificate)),
    ...(client === null ? [] : [describe('client', client)]),
  ];
  return { certificates, rejected: isTrusted ? null : rejectionOf(probe) };
}

/**
 * Returns the certificate of a peer port, which a server shows before it asks for the client's; null if there is none.
 * It is not verified, because the peers may have their own CA.
 */
export async function readPeerCertificate(
  url: string,
  access: Access,
  signal: AbortSignal,
): Promise<PeerChain | null> {
  const [leaf, ...sent] = (await handshake(url, access, null, signal)).chain;
  if (leaf === undefined) return null;
  const last = new X509Certificate((sent.at(-1) ?? leaf).raw);
  const given = access.tls().authorities.map((pem) => new X509Certificate(pem));
  // Unrelated CAs often have the same name, so only the signature identifies the issuer.
  const root = [last, ...given].find(({ publicKey }) => last.verify(publicKey));
  const authorities = root === undefined || root === last ? sent : [...sent, root.toLegacyObject()];
  return {
    ...describe('peer', leaf),
    authorities: authorities.map((one) => describe('authority', one)),
    lacksRoot: root === undefined,
  };
}

function handshake(
  url: string,
  access: Access,
  material: TlsMaterial | null,
  signal: AbortSignal,
): Promise<TlsProbe> {
  const endpoint = parseEndpoint(url);
  const path = access.socketTo(endpoint);
  const target = path === null ? hostAndPort(endpoint.address) : { path };
  const socket = connect({ ...target, signal });
  // The handshake reports the error.
  socket.on('error', () => {});
  const timeoutMs = TIMEOUT_MS * access.timeoutFactor;
  return probeTls(socket, certificateName(endpoint), material, timeoutMs, access.clock);
}

function rejectionOf({
  chain: [certificate],
  verifyError,
  names,
  issuer,
}: TlsProbe): RejectedCertificate | null {
  if (certificate === undefined || verifyError === null) return null;
  const { subject } = describe('server', certificate);
  if (verifyError === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return { reason: 'name', subject, detail: shownName(names) };
  if (OTHER_ISSUER.test(verifyError))
    return { reason: 'issuer', subject, detail: shownName(issuer) };
  return { reason: 'other', subject, detail: verifyError };
}

function describe(role: Certificate['role'], certificate: PeerCertificate): Certificate {
  const { subject, serialNumber, valid_from: validFrom, valid_to: validTo } = certificate;
  const name = shownName(String(subject?.CN ?? subject?.O ?? serialNumber));
  return {
    role,
    subject: `"${name}"`,
    issuedUnixMs: Date.parse(validFrom),
    expiresUnixMs: Date.parse(validTo),
  };
}
