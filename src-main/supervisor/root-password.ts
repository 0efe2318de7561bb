/** The generated root password of a secured cluster, which a reset replaces together with the data. */
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import { certificateFiles, readText } from './certificates.ts';
import type { ClusterDefinition } from './definition.ts';

const PASSWORD_BYTES = 18;

/** Every reset gives the definition a new token, which therefore identifies the data. */
type Data = Pick<ClusterDefinition, 'token'>;

export function newRootPassword(): string {
  return randomBytes(PASSWORD_BYTES).toString('base64url');
}

/** Returns undefined if Raftdeck does not know the password. */
export async function storedRootPassword(clusterDir: string): Promise<string | undefined> {
  return (await readText(certificateFiles(clusterDir).password))?.trim();
}

/** Returns the root password, which is generated on first use. */
export async function rootPassword(clusterDir: string): Promise<string> {
  const password = (await storedRootPassword(clusterDir)) ?? newRootPassword();
  await store(clusterDir, password);
  return password;
}

/** Records the password of other data, or that it is unknown. Call it before writing the definition with that data. */
export function stageRootPassword(
  clusterDir: string,
  { token }: Data,
  password: string | undefined,
): Promise<void> {
  return writeFileAtomic(stagedFile(clusterDir), `${token}\n${password ?? ''}`);
}

/** Stores a staged password if it belongs to the current data, and otherwise drops it. It is safe to repeat. */
export async function settleRootPassword(clusterDir: string, current: Data): Promise<void> {
  const staged = await readText(stagedFile(clusterDir));
  if (staged === null) return;
  const [token, password] = staged.split('\n');
  if (token === current.token) await store(clusterDir, password || undefined);
  await rm(stagedFile(clusterDir), { force: true });
}

function stagedFile(clusterDir: string): string {
  return `${certificateFiles(clusterDir).password}.staged`;
}

async function store(clusterDir: string, password: string | undefined): Promise<void> {
  const file = certificateFiles(clusterDir).password;
  if (password === undefined) await rm(file, { force: true });
  else await writeFileAtomic(file, `${password}\n`);
}
