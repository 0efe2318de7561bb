/** Client certificates whose usages OpenSSL rejects. */
import { X509Certificate } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import {
  type CertificateOptions,
  type Issuer,
  type MadeCertificate,
  makeCertificate,
  signatureOf,
} from '../certificate.ts';

type Extensions = Record<string, object>;

const purposes = (usage: string): Extensions => ({
  [x509.id_ce_extKeyUsage]: new x509.ExtendedKeyUsage([usage]),
});
const ANY = purposes(x509.anyExtendedKeyUsage);
const SERVER = purposes(x509.id_kp_serverAuth);
const ENCIPHER = { [x509.id_ce_keyUsage]: new x509.KeyUsage(x509.KeyUsageFlags.keyEncipherment) };

/** Issues a certificate with the given critical extensions, followed by the chain of its issuer. */
function issue(
  issuer: MadeCertificate,
  extensions: Extensions,
  options: Partial<CertificateOptions> = {},
  signer: Issuer = issuer,
): MadeCertificate {
  const made = makeCertificate({ commonName: 'ann', days: 1, issuer, ...options });
  const certificate = AsnConvert.parse(new X509Certificate(made.certPem).raw, x509.Certificate);
  const { tbsCertificate: content } = certificate;
  content.extensions = new x509.Extensions([
    ...(content.extensions ?? []).filter(({ extnID }) => !(extnID in extensions)),
    ...Object.entries(extensions).map(
      ([extnID, value]) =>
        new x509.Extension({
          extnID,
          critical: true,
          extnValue: new OctetString(AsnConvert.serialize(value)),
        }),
    ),
  ]);
  delete certificate.tbsCertificateRaw;
  certificate.signatureValue = signatureOf(content, signer);
  const pem = new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
  return { ...made, certPem: pem + issuer.certPem };
}

/** Returns certificates for the user ann, each with whether an etcd that trusts `root` accepts it. */
export function unusualClients(
  root: MadeCertificate,
): [name: string, client: MadeCertificate, isAccepted: boolean][] {
  const authority = (issuer: MadeCertificate, commonName: string, extensions: Extensions = {}) =>
    issue(issuer, extensions, { isAuthority: true, commonName });
  const untrusted = makeCertificate({ commonName: 'stranger', isAuthority: true, days: 1 });
  const past = { from: new Date(Date.now() - 3 * 86_400_000) };
  const last = authority(root, 'last', {
    [x509.id_ce_basicConstraints]: new x509.BasicConstraints({ cA: true, pathLenConstraint: 0 }),
  });
  return [
    ['any extended usage', issue(root, ANY), true],
    ['keyEncipherment only', issue(root, ENCIPHER), true],
    ['through an intermediate CA', issue(last, ANY), true],
    ['CA with any extended usage', issue(authority(root, 'any', ANY), {}), true],
    ['servers only', issue(root, SERVER), false],
    ['CA for servers only', issue(authority(root, 'servers', SERVER), ANY), false],
    ['untrusted CA', issue(untrusted, ANY), false],
    ['wrong signature', issue(root, ANY, {}, untrusted), false],
    ['expired', issue(root, ANY, past), false],
    ['issued by a leaf', issue(issue(root, {}, { commonName: 'bob' }), ANY), false],
    ['path too long', issue(authority(last, 'below'), ANY), false],
    ['unknown critical extension', issue(root, { ...ANY, '1.2.3.4': new OctetString(1) }), false],
  ];
}
