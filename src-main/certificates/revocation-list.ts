/** Reads certificate revocation lists. Like certificate.ts, this module is loaded on demand. */
import { AsnConvert } from '@peculiar/asn1-schema';
import { CertificateList } from '@peculiar/asn1-x509';

const BLOCK = /-----BEGIN X509 CRL-----([^-]+)-----END X509 CRL-----/g;

/**
 * Returns the serial numbers in a PEM or DER revocation list, in hexadecimal without leading zeros. Like etcd, it checks
 * neither the issuer nor the age of the list. Throws if the file is not a revocation list.
 */
export function revokedSerials(file: Buffer): Set<string> {
  const blocks = [...file.toString('latin1').matchAll(BLOCK)];
  const lists =
    blocks.length === 0 ? [file] : blocks.map((block) => Buffer.from(block[1] ?? '', 'base64'));
  return new Set(lists.flatMap(serialsIn));
}

function serialsIn(der: Buffer): string[] {
  // The parser's default limits reject a list with a few thousand entries.
  const berOptions = { maxNodes: der.length, maxContentLength: der.length };
  const { revokedCertificates = [] } = AsnConvert.parse(der, CertificateList, {
    berOptions,
  }).tbsCertList;
  return revokedCertificates.map(({ userCertificate }) => serialText(Buffer.from(userCertificate)));
}

/** RFC 5280 forbids negative serial numbers, but they occur in practice. */
function serialText(bytes: Buffer): string {
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toString('hex')}`)).toString(16);
}
