import { safeStorage } from 'electron';
import type { Keychain } from '#services/clusters/secrets/vault.ts';

/**
 * Without a running secret service, Chromium on Linux falls back to a key that is the same on every computer, and
 * still reports that encryption is available. Only this prefix of the encrypted bytes reveals it. On macOS and Windows
 * the same prefix stands for a real key.
 */
const FIXED_KEY_PREFIX = 'v10';

/** The system's keychain, usable once the app is ready. Any of its asynchronous methods may prompt the user. */
export const systemKeychain: Keychain = {
  lock,
  unlock: async (locked) =>
    (await safeStorage.decryptStringAsync(Buffer.from(locked, 'base64'))).result,
  hasFixedKey,
  async isUsable() {
    if (!(await safeStorage.isAsyncEncryptionAvailable())) return false;
    if (process.platform !== 'linux') return true;
    return (
      safeStorage.getSelectedStorageBackend() !== 'basic_text' && !hasFixedKey(await lock('test'))
    );
  },
};

async function lock(text: string): Promise<string> {
  return (await safeStorage.encryptStringAsync(text)).toString('base64');
}

function hasFixedKey(locked: string): boolean {
  return (
    process.platform === 'linux' && locked.startsWith(Buffer.from(FIXED_KEY_PREFIX).toBase64())
  );
}
