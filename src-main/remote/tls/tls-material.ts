/** Builds a TLS context from the certificate files and pasted text of a connection. */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { SecureContext } from 'node:tls';
import { errorMessage } from '#base/errors.ts';
import { expandHome } from '#base/fs/home.ts';
import type { Message, Text } from '#base/message.ts';
import { orElse } from '#base/or-else.ts';
import { remoteMessage } from '#messages/remote.ts';
import { RemoteError } from '../errors.ts';
import { decoded, type PemBlock, pemBlocks } from './pem.ts';
import { clientTlsContext } from './tls-context.ts';
import { tlsErrorKind } from './tls-errors.ts';

/** The source of a certificate or key. */
export type PemSource =
  | { kind: 'file'; path: string }
  | { kind: 'pem'; pem: string }
  /** A Kubernetes Secret. `read` returns undefined if it is missing or has not been fetched yet. */
  | { kind: 'far'; name: string; read: () => Buffer | undefined }
  /** Pasted text that is unavailable, because it is still locked or was not stored. */
  | { kind: 'lost'; isLocked: () => boolean };

export interface TlsSettings {
  /** The trusted CAs. The default is the public CAs and those of the system. */
  ca?: PemSource | undefined;
  /** May also contain the key, as a PKCS#12 file does. */
  cert?: PemSource | undefined;
  key?: PemSource | undefined;
  /** The passphrase of the key or of the PKCS#12 file. */
  passphrase?: string | undefined;
  /** The name that is sent as SNI and that the server's certificate must be valid for. */
  serverName?: string | undefined;
  skipVerify: boolean;
}

export interface TlsMaterial {
  context: SecureContext;
  /** The CAs that the user gave, in PEM. */
  authorities: string[];
  /** Whether a client certificate is available. */
  hasCertificate: boolean;
  /** The common name of a PEM client certificate, which etcd takes as the user name. */
  commonName?: string | undefined;
  serverName: string | null;
  skipVerify: boolean;
}

const MAX_BYTES = 1024 * 1024;
const CA = remoteMessage('caCertificate');
const CERT = remoteMessage('clientCertificate');
const KEY = remoteMessage('clientKey');

/** Returns the error for settings that prevent any connection. */
export function unusable(message: Text, hint: Text = remoteMessage('editConnectionHint')) {
  return new RemoteError(
    { code: 'FailedPrecondition', outcome: 'unsent', elsewhere: false, endpoint: '' },
    message,
    { hint },
  );
}

/** Loads the TLS settings. Throws FailedPrecondition, naming the invalid file and its problem. */
export function loadTls(settings: TlsSettings): TlsMaterial {
  const { ca, serverName, skipVerify } = settings;
  const identity = readIdentity(settings);
  try {
    const authorities = ca === undefined ? [] : readAuthorities(ca);
    const context = clientTlsContext({ ...identity, ...(ca && { ca: authorities }) });
    const hasCertificate = Object.keys(identity).length > 0;
    const subject = 'cert' in identity ? new X509Certificate(identity.cert).subject : '';
    const commonName = /^CN=(.+)$/m.exec(subject ?? '')?.[1]?.replace(/\\(.)/g, '$1');
    const names = { commonName, serverName: serverName ?? null };
    return { context, authorities, hasCertificate, ...names, skipVerify };
  } catch (error) {
    if (error instanceof RemoteError) throw error;
    throw pfxProblem(error as Error);
  }
}

/** Returns a fingerprint that changes with the files, so that renewed certificates are detected. */
export function tlsStamp({ ca, cert, key }: TlsSettings): string {
  return [ca, cert, key]
    .map((source) => {
      if (source?.kind === 'far') return source.read()?.toString('latin1') ?? '';
      return source?.kind === 'file' ? stamp(source.path) : '';
    })
    .join();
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
    throw unusable(remoteMessage('caIsKey'), remoteMessage('caIsKeyHint'));
  }
  return [parse(bytes, 0, 1, CA)];
}

type Identity =
  | Record<string, never>
  | { cert: string; key: string }
  | { pfx: { buf: Buffer; passphrase: string }[] };

/** Reads the client certificate and key. Either source may contain either part. */
function readIdentity({ cert, key, passphrase }: TlsSettings): Identity {
  if (cert === undefined && key === undefined) return {};
  const bytes = cert === undefined ? null : readSource(cert, CERT);
  const given = bytes === null ? [] : pemBlocks(bytes);
  if (bytes !== null && given.length === 0) {
    const der = asPem(bytes);
    if (der === null) return { pfx: [{ buf: bytes, passphrase: passphrase ?? '' }] };
    given.push({ label: 'CERTIFICATE', text: der });
  }
  // A separately given key takes precedence over a key in the certificate's file.
  const blocks = [...(key === undefined ? [] : pemBlocks(readSource(key, KEY))), ...given];
  const certificates = blocks.filter(isCertificate);
  const [keyBlock] = blocks.filter(isKey);
  if (certificates.length === 0)
    throw unusable(remoteMessage('keyWithoutCertificate'), remoteMessage('provideBothHint'));
  if (keyBlock === undefined)
    throw unusable(remoteMessage('certificateWithoutKey'), remoteMessage('provideBothHint'));
  const chain = certificates.map(({ text }, i) => parse(text, i, certificates.length, CERT));
  const opened = openKey(keyBlock.text, passphrase);
  const own = chain.find((text) => new X509Certificate(text).checkPrivateKey(opened));
  if (own === undefined) {
    const { subject } = new X509Certificate(chain[0] ?? '');
    throw unusable(
      remoteMessage('keyMismatch', { subject: subject.replaceAll('\n', ', ') }),
      remoteMessage('keyMismatchHint'),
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
    if (isLocked && !passphrase)
      throw unusable(remoteMessage('keyEncrypted'), remoteMessage('passphraseHint'));
    if (isLocked) throw unusable(remoteMessage('wrongPassphrase'), remoteMessage('passphraseHint'));
    throw unusable(
      remoteMessage('unreadable', { step: KEY, cause: errorMessage(error) }),
      remoteMessage('invalidKeyHint'),
    );
  }
}

function parse(certificate: string | Buffer, index: number, count: number, what: Message): string {
  const pem = asPem(certificate);
  if (pem !== null) return pem;
  const message =
    count === 1
      ? remoteMessage('invalidCertificate', { step: what })
      : remoteMessage('invalidChain', { step: what, number: index + 1, count });
  throw unusable(message, remoteMessage('invalidCertificateHint'));
}

/** Converts a PEM or DER certificate (a Windows .cer file) to PEM. Returns null for anything else. */
function asPem(certificate: string | Buffer): string | null {
  return orElse(() => new X509Certificate(certificate).toString(), null);
}

function pfxProblem(error: Error): RemoteError {
  const [kind, cause] = [tlsErrorKind(error), error.message];
  if (kind === 'wrongPassphrase') {
    return unusable(remoteMessage('pkcs12Passphrase'), remoteMessage('passphraseHint'));
  }
  if (kind === 'unsupportedCipher') {
    return unusable(remoteMessage('pkcs12Legacy'), remoteMessage('pkcs12LegacyHint'));
  }
  return unusable(remoteMessage('unreadable', { step: CERT, cause }), remoteMessage('pkcs12Hint'));
}

/** Reads a source. `name` describes its content in error messages. */
export function readSource(source: PemSource, name: Message | 'password'): Buffer {
  const step = name === 'password' ? remoteMessage('password') : name;
  if (source.kind === 'lost') {
    if (source.isLocked()) {
      throw unusable(remoteMessage('pastedLocked', { step }), remoteMessage('pastedLockedHint'));
    }
    throw unusable(remoteMessage('pastedLost', { step }));
  }
  if (source.kind === 'pem') return decoded(Buffer.from(source.pem));
  if (source.kind === 'far') {
    const text = source.read();
    if (text !== undefined) return text;
    throw unusable(remoteMessage('notInSecret', { step, name: source.name }));
  }
  try {
    const path = expandHome(source.path);
    const { size } = statSync(path);
    if (size > MAX_BYTES) throw new Error(String(remoteMessage('fileTooLarge', { size })));
    return decoded(readFileSync(path));
  } catch (error) {
    throw unusable(
      remoteMessage('unreadable', { step, cause: errorMessage(error) }),
      remoteMessage('unreadableHint'),
    );
  }
}

const isCertificate = ({ label }: PemBlock) => label.endsWith('CERTIFICATE');
const isKey = ({ label }: PemBlock) => label.endsWith('PRIVATE KEY');
