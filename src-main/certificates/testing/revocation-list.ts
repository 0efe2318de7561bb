import { AsnConvert } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import { ECDSA_WITH_SHA256, type Issuer, signatureOf } from '../certificate.ts';

/** Returns a PEM revocation list (RFC 5280, 5.1) with these serial numbers. */
export function revocationList(issuer: Issuer, serials: readonly Buffer[]): string {
  const now = new x509.Time(new Date());
  const entries = serials.map(
    (serial) =>
      new x509.RevokedCertificate({
        userCertificate: Uint8Array.from(serial).buffer,
        revocationDate: now,
      }),
  );
  const tbsCertList = new x509.TBSCertList({
    version: x509.Version.v2,
    signature: ECDSA_WITH_SHA256,
    issuer: issuer.name,
    thisUpdate: now,
    nextUpdate: new x509.Time(new Date(Date.now() + 86_400_000)),
    ...(entries.length > 0 && { revokedCertificates: entries }),
  });
  const list = new x509.CertificateList({
    tbsCertList,
    signatureAlgorithm: ECDSA_WITH_SHA256,
    signature: signatureOf(tbsCertList, issuer),
  });
  const lines =
    Buffer.from(AsnConvert.serialize(list))
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN X509 CRL-----\n${lines.join('\n')}\n-----END X509 CRL-----\n`;
}
