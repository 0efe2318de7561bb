import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Logger } from '#base/logger.ts';
import { KEEPINGS } from '#contract/clusters/secrets.ts';
import { JsonFile } from '../../shared/json-file.ts';
import { passphraseLock } from './vault.ts';

const secretsSchema = z.object({
  /** The app's login to a local cluster, which has no profile. */
  user: z.string().optional(),
  ca: z.string().optional(),
  cert: z.string().optional(),
  key: z.string().optional(),
  passphrase: z.string().optional(),
  password: z.string().optional(),
  proxyPassword: z.string().optional(),
  /** The password of the SQL database behind a local cluster. */
  databasePassword: z.string().optional(),
});
/** The secrets of one cluster. They are never sent to the UI. */
export type Secrets = z.infer<typeof secretsSchema>;

const fileSchema = z.object({
  schemaVersion: z.literal(1),
  /** Absent until the user has chosen a storage method. */
  keeping: z.enum(KEEPINGS).optional(),
  /** Present if a passphrase protects the secrets. */
  lock: passphraseLock.optional(),
  clusters: z.array(
    z.object({
      id: z.string(),
      /** User names and certificates, which are not confidential. */
      open: secretsSchema,
      /** The remaining secrets as encrypted JSON; absent if they are only in memory. */
      locked: z.string().optional(),
    }),
  ),
});
export type SecretsFile = z.infer<typeof fileSchema>;
export type StoredSecrets = Omit<SecretsFile['clusters'][number], 'id'>;

/** The unencrypted file of earlier versions. */
const openFileSchema = z.object({
  schemaVersion: z.literal(1),
  clusters: z.array(secretsSchema.extend({ id: z.string() })),
});

export class SecretsFiles {
  readonly locked: JsonFile<SecretsFile>;
  readonly open: JsonFile<z.infer<typeof openFileSchema>>;

  constructor(dataDir: string, logger: Logger) {
    this.locked = new JsonFile(join(dataDir, 'secrets.json'), fileSchema, logger);
    this.open = new JsonFile(join(dataDir, 'remote-secrets.json'), openFileSchema, logger);
  }

  async readUnencrypted(): Promise<Map<string, Secrets>> {
    const clusters = (await this.open.read())?.clusters ?? [];
    return new Map(clusters.map(({ id, ...secrets }) => [id, secrets]));
  }

  /** Writes the secrets that are not yet encrypted, and deletes the file when none are left. */
  async writeUnencrypted(secrets: ReadonlyMap<string, Secrets>): Promise<void> {
    const clusters = [...secrets].map(([id, one]) => ({ id, ...one }));
    if (clusters.length > 0) await this.open.write({ schemaVersion: 1, clusters });
    else await rm(this.open.path, { force: true });
  }
}

/** Returns the parts that need no encryption: the user name, and certificates without private keys. */
export function publicPart({ user, ca, cert }: Secrets): Secrets {
  const isOpen = (text: string | undefined) =>
    text?.includes('-----BEGIN CERTIFICATE-----') === true && !text.includes('PRIVATE KEY');
  return {
    ...(user === undefined ? {} : { user }),
    ...(isOpen(ca) ? { ca } : {}),
    ...(isOpen(cert) ? { cert } : {}),
  };
}
