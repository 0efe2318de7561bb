import { connect } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import { shownName } from '#contract/escapes.ts';
import type { Access } from '#remote/access.ts';
import { certificateName, hostAndPort, parseEndpoint } from '#remote/endpoint.ts';
import { probeTls } from '#remote/tls/tls-probe.ts';
import type { Certificate } from '../rules/observations.ts';

const TIMEOUT_MS = 3_000;

/**
 * Returns the certificates that a new connection to a member would use, because an open one outlives their expiry.
 * Returns null if the handshake fails, or if the server is not one that this connection trusts.
 */
export async function readCertificates(
  url: string,
  access: Access,
  signal: AbortSignal,
): Promise<Certificate[] | null> {
  const endpoint = parseEndpoint(url);
  const material = access.tls();
  const path = access.socketTo(endpoint);
  const target = path === null ? hostAndPort(endpoint.address) : { path };
  const socket = connect({ ...target, signal });
  // The handshake reports the error.
  socket.on('error', () => {});
  const timeoutMs = TIMEOUT_MS * access.timeoutFactor;
  const { chain, client, verifyError } = await probeTls(
    socket,
    certificateName(endpoint),
    material,
    timeoutMs,
    access.clock,
  );
  const isTrusted =
    material.skipVerify || verifyError === null || verifyError === 'CERT_HAS_EXPIRED';
  const server = isTrusted ? chain : [];
  const all = [
    ...server.map((certificate, i) => describe(i === 0 ? 'server' : 'authority', certificate)),
    ...(client === null ? [] : [describe('client', client)]),
  ];
  return all.length === 0 ? null : all;
}

function describe(role: Certificate['role'], certificate: PeerCertificate): Certificate {
  const { subject, serialNumber, valid_to: validTo } = certificate;
  const name = shownName(String(subject?.CN ?? subject?.O ?? serialNumber));
  return { role, subject: `"${name}"`, expiresUnixMs: Date.parse(validTo) };
}
