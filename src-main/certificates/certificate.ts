/**
 * Issues X.509 certificates. Product code loads this module with `import()`, so that a process without TLS never loads
 * the ASN.1 library. Signing uses node:crypto, because the generator of `@peculiar/x509` is asynchronous and a node
 * reloads its certificates synchronously while it accepts a connection.
 */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const DAY_MS = 86_400_000;
const ORGANIZATION = '2.5.4.10';
const COMMON_NAME = '2.5.4.3';
export const ECDSA_WITH_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' });

export interface Issuer {
  readonly name: x509.Name;
  readonly key: KeyObject;
}

export interface CertificateOptions {
  readonly commonName?: string;
  /** The host names and IP addresses that the certificate is valid for. */
  readonly hosts?: readonly string[];
  readonly from?: Date;
  readonly days: number;
  /** Whether the certificate may sign other certificates. */
  readonly isAuthority?: boolean;
  /** The certificate is self-signed if this is absent. */
  readonly issuer?: Issuer;
}

export interface MadeCertificate extends Issuer {
  readonly serial: Buffer;
  readonly certPem: string;
  readonly keyPem: string;
}

/** Creates a key and its certificate (RFC 5280). A leaf certificate is valid for both servers and clients. */
export function makeCertificate(options: CertificateOptions): MadeCertificate {
  const { privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const { from = new Date(), days } = options;
  const name = nameOf(options.commonName);
  const issuer = options.issuer ?? { name, key };
  // A serial number must be positive and have no leading zero byte.
  const serial = randomBytes(16);
  serial[0] = ((serial[0] as number) & 0x3f) | 0x40;
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: Uint8Array.from(serial).buffer,
    signature: ECDSA_WITH_SHA256,
    issuer: issuer.name,
    validity: new x509.Validity({
      notBefore: from,
      notAfter: new Date(from.getTime() + days * DAY_MS),
    }),
    subject: name,
    subjectPublicKeyInfo: AsnConvert.parse(publicKeyInfo(key), x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions(extensions(options, key, issuer.key)),
  });
  const certificate = new x509.Certificate({
    tbsCertificate,
    signatureAlgorithm: ECDSA_WITH_SHA256,
    signatureValue: signatureOf(tbsCertificate, issuer),
  });
  return {
    name,
    key,
    serial,
    certPem: new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString(),
    keyPem: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** Signs the content of a certificate or of a revocation list. */
export function signatureOf(
  content: x509.TBSCertificate | x509.TBSCertList,
  issuer: Issuer,
): ArrayBuffer {
  return Uint8Array.from(sign('sha256', Buffer.from(AsnConvert.serialize(content)), issuer.key))
    .buffer;
}

/** Reads a CA from PEM text. Throws unless the text has both its certificate and its key. */
export function issuerFrom(pem: string): Issuer {
  return { name: contentOf(new X509Certificate(pem)).subject, key: createPrivateKey(pem) };
}

export function hasAuthorityKeyId(certificate: X509Certificate): boolean {
  const { extensions = [] } = contentOf(certificate);
  return extensions.some(({ extnID }) => extnID === x509.id_ce_authorityKeyIdentifier);
}

function contentOf({ raw }: X509Certificate): x509.TBSCertificate {
  return AsnConvert.parse(raw, x509.Certificate).tbsCertificate;
}

function nameOf(commonName: string | undefined): x509.Name {
  const part = (type: string, utf8String: string) =>
    new x509.RelativeDistinguishedName([
      new x509.AttributeTypeAndValue({ type, value: new x509.AttributeValue({ utf8String }) }),
    ]);
  const parts = [part(ORGANIZATION, 'Raftdeck')];
  if (commonName !== undefined) parts.push(part(COMMON_NAME, commonName));
  return new x509.Name(parts);
}

function extensions(
  { hosts = [], isAuthority = false }: CertificateOptions,
  key: KeyObject,
  issuerKey: KeyObject,
): x509.Extension[] {
  const extension = (extnID: string, value: object, critical = false) =>
    new x509.Extension({
      extnID,
      critical,
      extnValue: new OctetString(AsnConvert.serialize(value)),
    });
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags;
  const usage = new x509.KeyUsage(isAuthority ? keyCertSign | cRLSign : digitalSignature);
  const keyIdentifier = new x509.KeyIdentifier(keyIdOf(issuerKey));
  const list = [
    extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: isAuthority }), true),
    extension(x509.id_ce_keyUsage, usage, true),
    extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(keyIdOf(key))),
    // Strict verifiers, such as Python 3.13, reject a certificate without this extension.
    extension(
      x509.id_ce_authorityKeyIdentifier,
      new x509.AuthorityKeyIdentifier({ keyIdentifier }),
    ),
  ];
  if (!isAuthority) {
    const purposes = new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth]);
    list.push(extension(x509.id_ce_extKeyUsage, purposes));
  }
  if (hosts.length > 0) {
    const names = new x509.SubjectAlternativeName(hosts.map(generalName));
    list.push(extension(x509.id_ce_subjectAltName, names));
  }
  return list;
}

function publicKeyInfo(privateKey: KeyObject): Buffer {
  return createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
}

/** Existing authorities have this subject key identifier, so the formula must not change. */
function keyIdOf(privateKey: KeyObject): Buffer {
  return createHash('sha1').update(publicKeyInfo(privateKey)).digest();
}

function generalName(host: string): x509.GeneralName {
  if (isIP(host) === 0) return new x509.GeneralName({ dNSName: host });
  // URL rewrites an IPv6 address such as ::ffff:1.2.3.4 with hexadecimal groups only.
  const iPAddress = isIP(host) === 4 ? host : new URL(`http://[${host}]`).hostname.slice(1, -1);
  return new x509.GeneralName({ iPAddress });
}
