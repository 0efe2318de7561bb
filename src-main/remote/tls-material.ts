/** What a connection with TLS needs, made of the files and texts that the user gave. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { createSecureContext, type SecureContext } from 'node:tls';
import { errorMessage } from '../base/errors.ts';
import { RemoteError } from './errors.ts';
import { decoded, type PemBlock, pemBlocks } from './pem.ts';

/** A certificate or a key: a file of this machine, or the text itself. */
export type PemSource =
  | { kind: 'file'; path: string }
  | { kind: 'pem'; pem: string }
  /** It lies beside the members; undefined: it is not read yet, or not there. */
  | { kind: 'far'; name: string; read: () => Buffer | undefined }
  /** It was pasted once, and is not at hand: it is still locked, or was not kept. */
  | { kind: 'lost'; isLocked: () => boolean };

export interface TlsSettings {
  /** Whom to trust; absent: the authorities that Node trusts. */
  ca?: PemSource | undefined;
  /** May hold the key as well; a PKCS#12 file has both. */
  cert?: PemSource | undefined;
  key?: PemSource | undefined;
  /** Of the key, or of the PKCS#12 file. */
  passphrase?: string | undefined;
  /** The name that the server's certificate must have, and that it is asked for (SNI). */
  serverName?: string | undefined;
  skipVerify: boolean;
}

export interface TlsMaterial {
  context: SecureContext;
  /** Whom to trust was given, and not left to Node. */
  hasAuthority: boolean;
  /** There is a certificate for a server that asks for one. */
  hasCertificate: boolean;
  serverName: string | null;
  skipVerify: boolean;
}

const MAX_BYTES = 1024 * 1024;
const CA = 'CA certificate';
const CERT = 'client certificate';
const KEY = 'client key';

/** Nothing can be sent with these settings. */
export function unusable(message: string, hint = 'Edit the connection of this cluster.') {
  return new RemoteError(
    { code: 'FailedPrecondition', outcome: 'unsent', elsewhere: false, endpoint: '' },
    message,
    { hint },
  );
}

/** Throws FailedPrecondition with the file that is wrong, and what is wrong with it. */
export function loadTls(settings: TlsSettings): TlsMaterial {
  const { ca, serverName, skipVerify } = settings;
  const identity = readIdentity(settings);
  try {
    const context = createSecureContext({
      ...identity,
      ...(ca === undefined ? {} : { ca: readAuthorities(ca) }),
      // Whoever trusts the issuing authority alone need not have the one above it.
      allowPartialTrustChain: true,
    });
    const hasCertificate = Object.keys(identity).length > 0;
    const hasAuthority = ca !== undefined;
    return { context, hasAuthority, hasCertificate, serverName: serverName ?? null, skipVerify };
  } catch (error) {
    if (error instanceof RemoteError) throw error;
    throw pfxProblem(errorMessage(error));
  }
}

/** Changes with the files, so that renewed certificates are noticed. */
export function tlsStamp({ ca, cert, key }: TlsSettings): string {
  return [ca, cert, key]
    .map((source) => {
      if (source?.kind === 'far') return source.read()?.toString('latin1') ?? '';
      return source?.kind === 'file' ? stamp(source.path) : '';
    })
    .join();
}

/** Expands a leading `~`, because no shell has seen a path that was typed or pasted into the app. */
export function expandHome(path: string): string {
  return path.replace(/^~(?=[/\\])/, () => homedir());
}

function stamp(path: string): string {
  const { mtimeMs, size, ino } = statSync(expandHome(path), { throwIfNoEntry: false }) ?? {};
  return `${mtimeMs}-${size}-${ino}`;
}

function readAuthorities(source: PemSource): string[] {
  const bytes = readSource(source, CA);
  const blocks = pemBlocks(bytes);
  const found = blocks.filter(isCertificate);
  if (found.length > 0)
    return found.map((block, index) => parse(block.text, index, found.length, CA));
  if (blocks.some(isKey)) {
    const hint = 'Give the certificate of the authority that signed the server’s.';
    throw unusable(`what was given as the ${CA} is a key`, hint);
  }
  return [parse(bytes, 0, 1, CA)];
}

type Identity =
  | Record<string, never>
  | { cert: string; key: string }
  | { pfx: { buf: Buffer; passphrase: string }[] };

/** The two sources are taken together, so that it does not matter which of them holds what. */
function readIdentity({ cert, key, passphrase }: TlsSettings): Identity {
  if (cert === undefined && key === undefined) return {};
  const bytes = cert === undefined ? null : readSource(cert, CERT);
  const given = bytes === null ? [] : pemBlocks(bytes);
  if (bytes !== null && given.length === 0) {
    const der = asPem(bytes);
    if (der === null) return { pfx: [{ buf: bytes, passphrase: passphrase ?? '' }] };
    given.push({ label: 'CERTIFICATE', text: der });
  }
  // A key that was given by itself is the one that is meant, whatever else the certificate's file holds.
  const blocks = [...(key === undefined ? [] : pemBlocks(readSource(key, KEY))), ...given];
  const certificates = blocks.filter(isCertificate);
  const [keyBlock] = blocks.filter(isKey);
  if (certificates.length === 0) throw unusable(`there is a ${KEY} and no ${CERT}`, 'Give both.');
  if (keyBlock === undefined) throw unusable(`there is a ${CERT} and no ${KEY}`, 'Give both.');
  const chain = certificates.map(({ text }, i) => parse(text, i, certificates.length, CERT));
  const opened = openKey(keyBlock.text, passphrase);
  const own = chain.find((text) => new X509Certificate(text).checkPrivateKey(opened));
  if (own === undefined) {
    const { subject } = new X509Certificate(chain[0] ?? '');
    throw unusable(
      `the ${KEY} does not belong to the ${CERT} of ${subject.replaceAll('\n', ', ')}`,
      'Give the key that the certificate was made with.',
    );
  }
  return {
    cert: [own, ...chain.filter((text) => text !== own)].join(''),
    key: opened.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

function openKey(pem: string, passphrase: string | undefined): KeyObject {
  try {
    return createPrivateKey({ key: pem, ...(passphrase ? { passphrase } : {}) });
  } catch (error) {
    const isLocked = /ENCRYPTED/.test(pem);
    if (isLocked && !passphrase) throw unusable(`the ${KEY} has a passphrase`, 'Give it.');
    if (isLocked) throw unusable(`the passphrase of the ${KEY} is wrong`, 'Type it in again.');
    throw unusable(
      `the ${KEY} cannot be read: ${errorMessage(error)}`,
      'It is a PEM file with a line "-----BEGIN PRIVATE KEY-----". Is it whole?',
    );
  }
}

function parse(certificate: string | Buffer, index: number, count: number, what: string): string {
  const pem = asPem(certificate);
  if (pem !== null) return pem;
  const which = count === 1 ? '' : `: number ${index + 1} of ${count} is damaged`;
  throw unusable(
    `the ${what} cannot be read${which}`,
    'It is a PEM file with a line "-----BEGIN CERTIFICATE-----", or a DER file. Is it whole?',
  );
}

/** From PEM or DER, which is what Windows saves as .cer; null: it is no certificate. */
function asPem(certificate: string | Buffer): string | null {
  try {
    return new X509Certificate(certificate).toString();
  } catch {
    return null;
  }
}

function pfxProblem(said: string): RemoteError {
  if (/mac verify failure/i.test(said)) {
    return unusable(`the passphrase of the ${CERT} (PKCS#12) is wrong or missing`, 'Type it in.');
  }
  if (/unsupported/i.test(said)) {
    return unusable(
      `the ${CERT} (PKCS#12) is encrypted in an old way that is no longer read`,
      'This makes a new file of it: openssl pkcs12 -legacy -in old.p12 -nodes -out client.pem',
    );
  }
  return unusable(
    `the ${CERT} cannot be read: ${said}`,
    'It is a PEM file with a line "-----BEGIN CERTIFICATE-----", or PKCS#12.',
  );
}

export function readSource(source: PemSource, what: string): Buffer {
  if (source.kind === 'lost') {
    if (source.isLocked()) {
      throw unusable(`the ${what} that was pasted is locked`, 'Unlock it in the settings.');
    }
    throw unusable(`the ${what} that was pasted is no longer kept: paste it again`);
  }
  if (source.kind === 'pem') return decoded(Buffer.from(source.pem));
  if (source.kind === 'far') {
    const text = source.read();
    if (text !== undefined) return text;
    throw unusable(`the ${what} is not in the Secret ${source.name}`);
  }
  try {
    const path = expandHome(source.path);
    const { size } = statSync(path);
    if (size > MAX_BYTES) throw new Error(`it has ${size} bytes`);
    return decoded(readFileSync(path));
  } catch (error) {
    throw unusable(
      `cannot read the ${what}: ${errorMessage(error)}`,
      'Check the path, and who may read the file.',
    );
  }
}

const isCertificate = ({ label }: PemBlock) => label.endsWith('CERTIFICATE');
const isKey = ({ label }: PemBlock) => label.endsWith('PRIVATE KEY');
