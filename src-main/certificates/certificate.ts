import {
  createHash,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
} from 'node:crypto';
import { isIP } from 'node:net';
import { der, oid, sequence, Tag, time } from './der.ts';

const DAY_MS = 86_400_000;
const ECDSA_WITH_SHA256 = sequence(oid('1.2.840.10045.4.3.2'));
export const AUTHORITY_KEY_ID = '2.5.29.35';

/** Who signs certificates. */
export interface Issuer {
  readonly name: Buffer;
  readonly key: KeyObject;
}

export interface CertificateWish {
  readonly commonName?: string;
  /** Names and addresses that it is for. */
  readonly hosts?: readonly string[];
  readonly from?: Date;
  readonly days: number;
  /** It may sign others. */
  readonly isAuthority?: boolean;
  /** Itself if absent. */
  readonly issuer?: Issuer;
}

export interface MadeCertificate extends Issuer {
  readonly serial: Buffer;
  readonly certPem: string;
  readonly keyPem: string;
}

/** A new key, and a certificate for it (RFC 5280) that serves and connects. */
export function makeCertificate(wish: CertificateWish): MadeCertificate {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const from = wish.from ?? new Date();
  const name = nameOf(wish.commonName);
  const issuer = wish.issuer ?? { name, key: privateKey };
  // Positive, and not empty.
  const serial = randomBytes(16);
  serial[0] = ((serial[0] as number) & 0x3f) | 0x40;
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  const signed = sequence(
    der(0xa0, der(Tag.INTEGER, Buffer.of(2))),
    der(Tag.INTEGER, serial),
    ECDSA_WITH_SHA256,
    issuer.name,
    sequence(time(from), time(new Date(from.getTime() + wish.days * DAY_MS))),
    name,
    spki,
    der(0xa3, sequence(...extensions(wish, privateKey, issuer.key))),
  );
  return {
    name,
    key: privateKey,
    serial,
    certPem: pem('CERTIFICATE', signedBy(issuer, signed)),
    keyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** What is signed, how, and the signature: the frame of certificates and of revocation lists. */
export function signedBy(issuer: Issuer, content: Buffer): Buffer {
  const signature = sign('sha256', content, issuer.key);
  return sequence(content, ECDSA_WITH_SHA256, der(Tag.BIT_STRING, Buffer.of(0), signature));
}

export function pem(label: string, bytes: Buffer): string {
  const lines = bytes.toString('base64').match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}

function nameOf(commonName: string | undefined): Buffer {
  const part = (type: string, text: string) =>
    der(Tag.SET, sequence(oid(type), der(Tag.UTF8_STRING, Buffer.from(text))));
  const organization = part('2.5.4.10', 'Raftdeck');
  return commonName === undefined
    ? sequence(organization)
    : sequence(organization, part('2.5.4.3', commonName));
}

function extensions(
  { hosts = [], isAuthority = false }: CertificateWish,
  key: KeyObject,
  issuerKey: KeyObject,
): Buffer[] {
  const extension = (id: string, value: Buffer, critical = false) =>
    sequence(
      oid(id),
      ...(critical ? [der(Tag.BOOLEAN, Buffer.of(0xff))] : []),
      der(Tag.OCTET_STRING, value),
    );
  const yes = der(Tag.BOOLEAN, Buffer.of(0xff));
  // keyCertSign and cRLSign, or digitalSignature.
  const usage = isAuthority ? Buffer.of(1, 0x06) : Buffer.of(7, 0x80);
  const list = [
    extension('2.5.29.19', isAuthority ? sequence(yes) : sequence(), true),
    extension('2.5.29.15', der(Tag.BIT_STRING, usage), true),
    extension('2.5.29.14', der(Tag.OCTET_STRING, keyIdOf(key))),
    // Strict verifiers, such as Python 3.13, reject a certificate without it.
    extension(AUTHORITY_KEY_ID, sequence(der(0x80, keyIdOf(issuerKey)))),
  ];
  if (!isAuthority) {
    // serverAuth, clientAuth
    const purposes = sequence(oid('1.3.6.1.5.5.7.3.1'), oid('1.3.6.1.5.5.7.3.2'));
    list.push(extension('2.5.29.37', purposes));
  }
  if (hosts.length > 0) list.push(extension('2.5.29.17', sequence(...hosts.map(generalName))));
  return list;
}

/** Existing authorities have this subject key identifier, so the formula must not change. */
function keyIdOf(privateKey: KeyObject): Buffer {
  const spki = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  return createHash('sha1').update(spki).digest();
}

function generalName(host: string): Buffer {
  return isIP(host) === 0 ? der(0x82, Buffer.from(host)) : der(0x87, addressBytes(host));
}

function addressBytes(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split('.').map(Number));
  // URL writes an IPv6 address in its shortest form, with hexadecimal groups only.
  const [head = '', tail] = new URL(`http://[${address}]`).hostname.slice(1, -1).split('::');
  const groups = (text: string) => (text === '' ? [] : text.split(':'));
  const [before, after] = [groups(head), groups(tail ?? '')];
  const zeros = Array<string>(8 - before.length - after.length).fill('0');
  const hex = [...before, ...zeros, ...after].map((group) => group.padStart(4, '0')).join('');
  return Buffer.from(hex, 'hex');
}
