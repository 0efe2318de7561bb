import { createHash, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { ifMissing } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { discard } from '#base/fs/clean-up.ts';
import type { CertificateOptions } from '#certificates/certificate.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import { serverNames } from './client-host.ts';
import type { ClusterDefinition } from './definition.ts';

const DAYS_PER_YEAR = 365;
const AUTHORITY_YEARS = 30;
const YEARS = 5;
/** A certificate is renewed this long before it expires, because nodes may keep running without the app. */
const RENEWED_BEFORE_MS = 366 * 24 * 3_600_000;

/** A certificate and its key share one file, so that a crash cannot leave a mismatched pair. */
export interface CertificateFiles {
  /** The CA certificate. */
  ca: string;
  /** The CA certificate with its key. */
  authority: string;
  /** The certificate of all nodes. */
  node: string;
  /** A client certificate. With authentication enabled it identifies the root user. */
  client: string;
  /** A client certificate without a common name, for clients that log in with a password. */
  program: string;
  /** The root password, if Raftdeck generated one. */
  password: string;
}

type Subject = Pick<CertificateOptions, 'commonName' | 'hosts'>;

const loadX509 = () => import('#certificates/certificate.ts');

const FOLDER = 'tls';
const SECURED_MARKER = 'secured';

export function certificateFiles(clusterDir: string): CertificateFiles {
  const file = (name: string) => join(clusterDir, FOLDER, name);
  return {
    ca: file('ca.pem'),
    authority: file('authority.pem'),
    node: file('node.pem'),
    client: file('client.pem'),
    program: file('program.pem'),
    password: file('root-password'),
  };
}

/** Returns whether the cluster's nodes use TLS. */
export function isSecure({ nodes }: Pick<ClusterDefinition, 'nodes'>): boolean {
  return nodes.some(({ secure }) => secure === true);
}

/** Issues missing and expiring certificates from the cluster's own CA. Running nodes reload them automatically. */
export async function prepareCertificates(
  definition: ClusterDefinition,
  clusterDir: string,
): Promise<void> {
  if (isSecure(definition))
    await issueCertificates(definition.id, clusterDir, definition.clientHost);
}

/** Like `prepareCertificates`, without the data folder's lock, whose holder may be creating the authority right now. */
export async function renewCertificates(
  definition: ClusterDefinition,
  clusterDir: string,
): Promise<void> {
  if (!isSecure(definition) || (await readText(certificateFiles(clusterDir).ca)) === null) return;
  // In a read-only folder, the old certificates work until they expire.
  await prepareCertificates(definition, clusterDir).catch(() => {});
}

/** Like `prepareCertificates`, for a cluster without a definition. */
export async function issueCertificates(
  id: string,
  clusterDir: string,
  clientHost?: ClientHost,
): Promise<void> {
  const files = certificateFiles(clusterDir);
  await mkdir(join(clusterDir, 'tls'), { recursive: true, mode: 0o700 });
  let authority = await readText(files.authority);
  if (authority === null) {
    const commonName = `Raftdeck ${id}`;
    const { makeCertificate } = await loadX509();
    const made = makeCertificate({
      commonName,
      isAuthority: true,
      days: AUTHORITY_YEARS * DAYS_PER_YEAR,
    });
    authority = made.certPem + made.keyPem;
    await writeFileAtomic(files.authority, authority);
  }
  const ca = new X509Certificate(authority);
  if ((await readText(files.ca)) !== ca.toString()) await writeFileAtomic(files.ca, ca.toString());
  const subjects: [string, Subject][] = [
    [files.node, { hosts: serverNames(clientHost) }],
    [files.client, { commonName: 'root' }],
    [files.program, {}],
  ];
  for (const [file, subject] of subjects) {
    if (await isUsable(await readText(file), ca, subject)) continue;
    await writeFileAtomic(file, await issue(authority, subject));
  }
}

/**
 * Returns the file with a user's certificate and key, issuing it if necessary. The certificate replaces the password.
 */
export async function userCertificate(clusterDir: string, name: string): Promise<string> {
  const authority = await readFile(certificateFiles(clusterDir).authority, 'utf8');
  const file = join(clusterDir, FOLDER, userFile(name));
  if (!(await isUsable(await readText(file), new X509Certificate(authority)))) {
    await writeFileAtomic(file, await issue(authority, { commonName: name }));
  }
  return file;
}

/**
 * A user name may contain any character, and the hash separates names that a case-insensitive file system would
 * confuse.
 */
function userFile(name: string): string {
  const readable = name.replace(/[^A-Za-z0-9_-]+/g, '_').slice(0, 40);
  const mark = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return `user-${readable}-${mark}.pem`;
}

async function issue(authority: string, subject: Subject): Promise<string> {
  const { issuerFrom, makeCertificate } = await loadX509();
  const days = YEARS * DAYS_PER_YEAR;
  const { certPem, keyPem } = makeCertificate({ ...subject, days, issuer: issuerFrom(authority) });
  return certPem + keyPem;
}

/** Records that the cluster has authentication too, which stopped nodes cannot report. */
export function markSecured(clusterDir: string): Promise<void> {
  return writeFileAtomic(join(clusterDir, FOLDER, SECURED_MARKER), '');
}

/** Earlier releases left no marker, but usually a generated password. */
export function wasSecured(clusterDir: string): boolean {
  const marker = join(clusterDir, FOLDER, SECURED_MARKER);
  return existsSync(marker) || existsSync(certificateFiles(clusterDir).password);
}

export function removeCertificates(clusterDir: string): Promise<void> {
  return discard(join(clusterDir, FOLDER));
}

async function isUsable(
  pem: string | null,
  authority: X509Certificate,
  { hosts = [] }: Subject = {},
): Promise<boolean> {
  if (pem === null) return false;
  const certificate = new X509Certificate(pem);
  const covers = (host: string) =>
    isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host);
  if (!hosts.every(covers)) return false;
  const leftMs = Date.parse(certificate.validTo) - Date.now();
  // Earlier releases left this extension out.
  const namesAuthorityKey = (await loadX509()).hasAuthorityKeyId(certificate);
  return leftMs > RENEWED_BEFORE_MS && namesAuthorityKey && certificate.checkIssued(authority);
}

export function readText(file: string): Promise<string | null> {
  return readFile(file, 'utf8').catch(ifMissing(null));
}
