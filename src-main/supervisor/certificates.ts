import { createHash, randomBytes, X509Certificate } from 'node:crypto';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  AUTHORITY_KEY_ID,
  type CertificateWish,
  makeCertificate,
} from '../certificates/certificate.ts';
import { oid } from '../certificates/der.ts';
import { issuerFrom } from '../certificates/issuer.ts';
import { systemErrorCode, writeFileAtomic } from './atomic-file.ts';
import type { ClusterDefinition } from './definition.ts';
import { LOOPBACK } from './layout.ts';

const DAYS_PER_YEAR = 365;
const AUTHORITY_YEARS = 30;
const YEARS = 5;
/** A certificate with less than this before it is made anew, for nodes run on without the app. */
const RENEWED_BEFORE_MS = 366 * 24 * 3_600_000;

/** A certificate and its key stand in one file, so that a crash leaves no half of a pair. */
export interface CertificateFiles {
  /** Whom to trust. */
  ca: string;
  /** The authority with its key. */
  authority: string;
  /** What all nodes of the cluster show. */
  node: string;
  /** For the app and for programs. With access control on they are the user root. */
  client: string;
  /** For programs that log in: it names nobody. */
  program: string;
  /** Of the user root, where Raftdeck has made one up. */
  password: string;
}

const FOLDER = 'tls';
const PASSWORD_BYTES = 18;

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

/** Its nodes serve with TLS. */
export function isSecure({ nodes }: Pick<ClusterDefinition, 'nodes'>): boolean {
  return nodes.some(({ secure }) => secure === true);
}

/** Makes what is missing or near its end, by the cluster's own authority. Nodes that run take it by themselves. */
export async function prepareCertificates(
  definition: ClusterDefinition,
  clusterDir: string,
): Promise<void> {
  if (!isSecure(definition)) return;
  const files = certificateFiles(clusterDir);
  await mkdir(join(clusterDir, 'tls'), { recursive: true, mode: 0o700 });
  let authority = await readText(files.authority);
  if (authority === null) {
    const commonName = `Raftdeck ${definition.id}`;
    const made = makeCertificate({
      ...{ commonName, isAuthority: true, days: AUTHORITY_YEARS * DAYS_PER_YEAR },
    });
    authority = made.certPem + made.keyPem;
    await writeFileAtomic(files.authority, authority);
  }
  const ca = new X509Certificate(authority);
  if ((await readText(files.ca)) !== ca.toString()) await writeFileAtomic(files.ca, ca.toString());
  const wishes = [
    [files.node, { hosts: [LOOPBACK, '::1', 'localhost'] }],
    [files.client, { commonName: 'root' }],
    [files.program, {}],
  ] as const;
  for (const [file, wish] of wishes) {
    if (isGood(await readText(file), ca)) continue;
    await writeFileAtomic(file, issue(authority, wish));
  }
}

/** Of one user, who needs no password with it. Answers its file, which has the key as well. */
export async function userCertificate(clusterDir: string, name: string): Promise<string> {
  const authority = await readFile(certificateFiles(clusterDir).authority, 'utf8');
  const file = join(clusterDir, FOLDER, userFile(name));
  if (!isGood(await readText(file), new X509Certificate(authority))) {
    await writeFileAtomic(file, issue(authority, { commonName: name }));
  }
  return file;
}

/** Names of users may hold anything, and differ in what some file systems take for the same. */
function userFile(name: string): string {
  const readable = name.replace(/[^A-Za-z0-9_-]+/g, '_').slice(0, 40);
  const mark = createHash('sha256').update(name).digest('hex').slice(0, 8);
  return `user-${readable}-${mark}.pem`;
}

function issue(authority: string, wish: Pick<CertificateWish, 'commonName' | 'hosts'>): string {
  const days = YEARS * DAYS_PER_YEAR;
  const { certPem, keyPem } = makeCertificate({ ...wish, days, issuer: issuerFrom(authority) });
  return certPem + keyPem;
}

/** Made up the first time that it is asked for. */
export async function rootPassword(clusterDir: string): Promise<string> {
  const file = certificateFiles(clusterDir).password;
  const known = await readText(file);
  if (known !== null) return known.trim();
  const password = randomBytes(PASSWORD_BYTES).toString('base64url');
  await writeFileAtomic(file, `${password}\n`);
  return password;
}

/** Of a cluster that has no use for them any more. */
export function removeCertificates(clusterDir: string): Promise<void> {
  return rm(join(clusterDir, FOLDER), { recursive: true, force: true });
}

function isGood(pem: string | null, authority: X509Certificate): boolean {
  if (pem === null) return false;
  const certificate = new X509Certificate(pem);
  const leftMs = Date.parse(certificate.validTo) - Date.now();
  // Earlier releases left this extension out.
  const namesAuthorityKey = certificate.raw.includes(oid(AUTHORITY_KEY_ID));
  return leftMs > RENEWED_BEFORE_MS && namesAuthorityKey && certificate.checkIssued(authority);
}

async function readText(file: string): Promise<string | null> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return null;
    throw error;
  }
}
