import type { X509Certificate } from 'node:crypto';
import { lookup, reverse } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { TlsOptions } from './options.ts';

/** Returns why a certificate from a trusted CA is rejected, or undefined if it is accepted. */
export function refusalOf(
  certificate: X509Certificate,
  revoked: ReadonlySet<string>,
  { allowedCommonNames, allowedHostnames }: TlsOptions,
): string | undefined {
  for (let one: X509Certificate | undefined = certificate; one; one = issuerOf(one)) {
    const serial = serialOf(one);
    if (revoked.has(serial)) return `the certificate with the serial number ${serial} is revoked`;
  }
  const commonName = commonNameOf(certificate);
  if (allowedCommonNames.length > 0 && !allowedCommonNames.includes(commonName ?? '')) {
    return `the certificate's common name "${commonName ?? ''}" is not allowed`;
  }
  if (allowedHostnames.length > 0 && !allowedHostnames.some((host) => isFor(certificate, host))) {
    return `the certificate is not valid for any of ${allowedHostnames.join(', ')}`;
  }
  return undefined;
}

/** Returns undefined for a root certificate, which is its own issuer. */
function issuerOf(certificate: X509Certificate): X509Certificate | undefined {
  const issuer = certificate.issuerCertificate;
  return issuer?.raw.equals(certificate.raw) ? undefined : issuer;
}

/** Returns the common name. Like Go, it takes the last if there are several. */
export function commonNameOf(certificate: X509Certificate): string | undefined {
  const { CN } = certificate.toLegacyObject().subject;
  const names: string[] = [CN ?? []].flat();
  return names.at(-1);
}

/** Returns whether a subject alternative name matches the host. The common name is ignored. */
export function isFor(certificate: X509Certificate, host: string): boolean {
  return isIP(host) === 0
    ? certificate.checkHost(host, { subject: 'never' }) !== undefined
    : certificate.checkIP(host) !== undefined;
}

/**
 * Applies etcd's rule for peers: a certificate that lists hosts is accepted only from their addresses. Returns the
 * reason for a rejection, or undefined.
 */
export async function addressRefusal(
  certificate: X509Certificate,
  address: string,
): Promise<string | undefined> {
  // Node quotes entries with special characters. They are not valid names and could be misread as several entries.
  const hosts = certificate.subjectAltName?.replace(/"(?:[^"\\]|\\.)*"/g, '') ?? '';
  if (!/\b(?:DNS|IP Address):/.test(hosts) || isFor(certificate, address)) return undefined;
  for (const [, name = ''] of hosts.matchAll(/\bDNS:([^,]+)/g)) {
    if (await isNameOf(name, address)) return undefined;
  }
  return `the certificate is not for ${address}, but for ${certificate.subjectAltName}`;
}

async function isNameOf(name: string, address: string): Promise<boolean> {
  try {
    if (name.startsWith('*.')) {
      return (await reverse(address)).some((host) => host.endsWith(name.slice(1)));
    }
    return (await lookup(name, { all: true })).some((host) => host.address === address);
  } catch {
    return false;
  }
}

/** Returns a certificate's serial number in the format of `revokedSerials`. */
export function serialOf({ serialNumber }: X509Certificate): string {
  return serialNumber.toLowerCase().replace(/^(-?)0+(?=.)/, '$1');
}
