import {
  createCipheriv,
  createDecipheriv,
  randomBytes,
  type ScryptOptions,
  scrypt,
} from 'node:crypto';
import { z } from 'zod';

/** Encrypts text for storage on disk. */
export interface Vault {
  lock(text: string): Promise<string>;
  /** Throws if another vault encrypted the text. */
  unlock(locked: string): Promise<string>;
}

/** The vault of the operating system. */
export interface Keychain extends Vault {
  /** Returns whether it encrypts with a secret key now. May prompt the user. If absent, it always does. */
  isUsable?(): Promise<boolean>;
  /** Returns whether this text was encrypted with a key that is publicly known. */
  hasFixedKey?(locked: string): boolean;
}

const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** Each attempt costs 128 MiB and about half a second. */
const LOG_COST = 17;
const BLOCK_SIZE = 8;
const TEST = 'raftdeck';

/** The parameters that derive the key from a passphrase. */
export const passphraseLock = z.object({
  salt: z.string(),
  logCost: z.number().int().min(10).max(20),
  /** A known text in encrypted form, to verify a passphrase. */
  test: z.string(),
});
export type PassphraseLock = z.infer<typeof passphraseLock>;

export async function newLock(
  passphrase: string,
  logCost = LOG_COST,
): Promise<{ lock: PassphraseLock; vault: Vault }> {
  const salt = randomBytes(KEY_BYTES).toString('base64');
  const vault = await vaultOf(passphrase, { salt, logCost });
  return { lock: { salt, logCost, test: await vault.lock(TEST) }, vault };
}

/** Returns null if the passphrase is wrong. */
export async function openLock(lock: PassphraseLock, passphrase: string): Promise<Vault | null> {
  const vault = await vaultOf(passphrase, lock);
  try {
    return (await vault.unlock(lock.test)) === TEST ? vault : null;
  } catch {
    return null;
  }
}

async function vaultOf(
  passphrase: string,
  { salt, logCost }: Pick<PassphraseLock, 'salt' | 'logCost'>,
): Promise<Vault> {
  const N = 2 ** logCost;
  const options = { N, r: BLOCK_SIZE, p: 1, maxmem: 2 * 128 * N * BLOCK_SIZE };
  const key = await keyOf(passphrase.normalize('NFC'), Buffer.from(salt, 'base64'), options);
  return {
    async lock(text) {
      const nonce = randomBytes(NONCE_BYTES);
      const cipher = createCipheriv(CIPHER, key, nonce);
      const body = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
      return Buffer.concat([nonce, cipher.getAuthTag(), body]).toString('base64');
    },
    async unlock(locked) {
      const bytes = Buffer.from(locked, 'base64');
      const body = NONCE_BYTES + TAG_BYTES;
      const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), {
        authTagLength: TAG_BYTES,
      });
      decipher.setAuthTag(bytes.subarray(NONCE_BYTES, body));
      return Buffer.concat([decipher.update(bytes.subarray(body)), decipher.final()]).toString();
    },
  };
}

function keyOf(passphrase: string, salt: Buffer, options: ScryptOptions): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(passphrase, salt, KEY_BYTES, options, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}
