import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { assert } from '#base/assert.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { makeCertificate } from '#certificates/certificate.ts';
import type { revokedSerials } from '#certificates/revocation-list.ts';
import type { NamedFile, SelfSigned, TlsOptions } from './options.ts';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const DAYS_PER_YEAR = 365;

interface X509Tools {
  makeCertificate: typeof makeCertificate;
  revokedSerials: typeof revokedSerials;
}

/** The parsed files. A change to the files produces a new object. */
export interface Credentials {
  readonly context: SecureContextOptions;
  /** Serial numbers in the format of `revokedSerials`. */
  readonly revoked: ReadonlySet<string>;
}

/** Loads certificates and keys. The files are checked on each connection, so that renewals apply immediately. */
export class CredentialFiles {
  readonly options: TlsOptions;
  readonly #logger: Logger;
  readonly #files: readonly NamedFile[];
  #seen: string | undefined;
  #read: Credentials | undefined;
  #x509: X509Tools | undefined;

  constructor(options: TlsOptions, logger: Logger) {
    const { cert, key, trustedCa, revoked } = options;
    this.options = options;
    this.#logger = logger;
    this.#files = [cert, key, trustedCa, revoked].filter((file) => file !== undefined);
  }

  /**
   * Returns the credentials. If changed files are invalid, for example while they are being replaced, the previous
   * credentials stay in use. Without previous credentials it throws TlsFile, naming the flag and the file.
   */
  current(): Credentials {
    const state = this.#files.map(({ path }) => stateOf(path)).join();
    if (this.#read !== undefined && state === this.#seen) return this.#read;
    this.#seen = state;
    try {
      const { selfSigned, revoked } = this.options;
      if (selfSigned !== undefined) makeFiles(this.options, selfSigned, this.#tools());
      const isFirst = this.#read === undefined;
      this.#read = {
        context: readContext(this.options),
        revoked: revoked === undefined ? new Set() : readRevoked(revoked, this.#tools()),
      };
      if (!isFirst) this.#logger.info('new certificates are in use', { files: this.#paths() });
    } catch (error) {
      if (this.#read === undefined) throw error;
      this.#logger.warn('new certificates cannot be used; keeping the previous certificates', {
        reason: errorMessage(error),
      });
    }
    return this.#read;
  }

  /**
   * Validates the files without writing anything, and loads the X.509 library if the options need it. Call it before
   * `current`. Throws TlsFile.
   */
  async check(): Promise<void> {
    const { selfSigned, revoked } = this.options;
    if (selfSigned !== undefined || revoked !== undefined) {
      const { makeCertificate } = await import('#certificates/certificate.ts');
      const { revokedSerials } = await import('#certificates/revocation-list.ts');
      this.#x509 = { makeCertificate, revokedSerials };
    }
    if (selfSigned === undefined) this.current();
  }

  #tools(): X509Tools {
    assert(this.#x509 !== undefined, 'check() runs before current()');
    return this.#x509;
  }

  #paths(): string[] {
    return this.#files.map(({ path }) => path);
  }
}

/** Returns a fingerprint that changes whenever the file does. */
function stateOf(path: string): string {
  const stat = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stat === undefined ? '' : `${stat.ino}:${stat.size}:${stat.mtimeNs}`;
}

function readContext(options: TlsOptions): SecureContextOptions {
  const { cert, key, trustedCa, minVersion, maxVersion, ciphers } = options;
  const pair = cert !== undefined && key !== undefined ? readPair(cert, key) : {};
  const ca = trustedCa && readCertificates(trustedCa).map(String);
  return {
    ...pair,
    ...(ca && { ca }),
    ...(ciphers !== undefined && { ciphers }),
    minVersion,
    maxVersion,
    // As in Go, an intermediate CA can be trusted without its root.
    allowPartialTrustChain: true,
  };
}

function readPair(certFile: NamedFile, keyFile: NamedFile): { cert: string; key: string } {
  const certificates = readCertificates(certFile);
  const key = readText(keyFile);
  if (!(certificates[0] as X509Certificate).checkPrivateKey(parseKey(keyFile, key))) {
    throw unusable(keyFile, `it is not the key of the certificate in ${certFile.path}`);
  }
  return { cert: certificates.map(String).join(''), key };
}

function parseKey(file: NamedFile, text: string): KeyObject {
  if (/\bENCRYPTED\b/.test(text)) {
    const hint = `A node cannot prompt for a passphrase. Decrypt the key with: openssl pkey -in ${file.path} -out <file>`;
    throw unusable(file, 'it has a passphrase', hint);
  }
  try {
    return createPrivateKey(text);
  } catch {
    throw unusable(file, 'it contains no private key');
  }
}

/** Throws unless the file contains at least one certificate. */
function readCertificates(file: NamedFile): X509Certificate[] {
  const blocks = readText(file).match(CERTIFICATE) ?? [];
  if (blocks.length === 0) throw unusable(file, 'it contains no certificate');
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch (error) {
    throw unusable(file, `a certificate in it is damaged: ${errorMessage(error)}`);
  }
}

function readRevoked(file: NamedFile, { revokedSerials }: X509Tools): Set<string> {
  const bytes = readBytes(file);
  try {
    return revokedSerials(bytes);
  } catch {
    throw unusable(file, 'it contains no revocation list');
  }
}

const readText = (file: NamedFile): string => readBytes(file).toString();

function readBytes(file: NamedFile): Buffer {
  try {
    return readFileSync(file.path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw unusable(file, code === 'ENOENT' ? 'there is no such file' : errorMessage(error));
  }
}

function unusable({ flag, path }: NamedFile, why: string, hint?: string): CodedError<'TlsFile'> {
  return new CodedError('TlsFile', `${flag} ${path}: ${why}`, hint === undefined ? {} : { hint });
}

/** Creates a self-signed certificate unless one exists, so that clients can keep trusting it across restarts. */
function makeFiles(
  { cert, key }: TlsOptions,
  { hosts, years }: SelfSigned,
  { makeCertificate }: X509Tools,
): void {
  if (cert === undefined || key === undefined) return;
  if (stateOf(cert.path) !== '' && stateOf(key.path) !== '') return;
  const made = makeCertificate({ hosts, days: years * DAYS_PER_YEAR });
  mkdirSync(dirname(cert.path), { recursive: true, mode: 0o700 });
  writeFileSync(key.path, made.keyPem, { mode: 0o600 });
  writeFileSync(cert.path, made.certPem);
}
