/** The desktop app's keychain on Linux, with and without a running secret service. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { systemKeychain } from '#hosts/electron/keychain.ts';
import { ProfileSecrets } from '#services/clusters/secrets/profile-secrets.ts';
import type { Keychain } from '#services/clusters/secrets/vault.ts';
import { app } from './app.ts';
import { life } from './life.ts';

vi.mock('electron', () => import('./system.ts'));

const SHOP = { password: 'pässword' };
const UNPROTECTED = ['stopped', 'none'];
/** Behaves like the earlier release that used whatever key Electron chose. */
const unchecked: Keychain = { lock: systemKeychain.lock, unlock: systemKeychain.unlock };

let dir: string;

function start(keyring?: string, keychain = systemKeychain): Promise<ProfileSecrets> {
  vi.stubEnv('RAFTDECK_TEST_KEYRING', keyring);
  return ProfileSecrets.open(dir, silentLogger, { keychain });
}

/** Returns the key that encrypts each stored secret: v10 is the fixed one. */
function storedKeys(): string[] {
  const file = readFileSync(join(dir, 'secrets.json'), 'utf8');
  return [...file.matchAll(/"locked": "(.{4})/g)].map(([, tag = '']) => atob(tag));
}

describe.runIf(process.platform === 'linux')('the keychain', () => {
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'raftdeck-keychain-'));
    app.setPath('userData', join(dir, 'window'));
    life.isReady = true;
    return () => {
      life.isReady = false;
      vi.unstubAllEnvs();
      rmSync(dir, { recursive: true });
    };
  });

  it('is not opened before a secret or a client needs it', async () => {
    await (await start()).replace('dev', { user: 'root' });
    const secrets = await start();
    await secrets.follow(() => {}, true);
    await secrets.forget('dev');
    expect(readdirSync(dir)).toEqual(['secrets.json']);
    expect(secrets.state).toMatchObject({ keychain: 'unchecked', isLocked: false });
    await secrets.follow(() => {});
    expect(secrets.state).toMatchObject({ keychain: 'ready', keeping: 'keychain' });
  });

  it('stores secrets if a secret service runs', async () => {
    await (await start()).replace('shop', SHOP);
    expect(storedKeys()).toEqual(['v11']);
    expect((await start()).of('shop')).toEqual(SHOP);
  });

  it.each(UNPROTECTED)('is neither used nor offered if the keyring is %s', async (keyring) => {
    const secrets = await start(keyring);
    await secrets.replace('shop', SHOP);
    expect(secrets.of('shop')).toEqual(SHOP);
    expect(storedKeys()).toEqual([]);
    expect(secrets.state).toMatchObject({ keychain: 'unprotected', keeping: 'memory' });
    const kept = secrets.keep({ keeping: 'keychain', forgetsLocked: false });
    await expect(kept).rejects.toMatchObject({ code: 'Unsupported' });
  });

  it.each(UNPROTECTED)(
    'reports secrets under the fixed key as unprotected if the keyring is %s',
    async (keyring) => {
      await (await start('stopped', unchecked)).replace('shop', SHOP);
      await (await start(keyring)).replace('other', { password: 'new' });
      expect(storedKeys()).toEqual(['v10']);

      const secrets = await start(keyring);
      expect(secrets.of('shop')).toEqual(SHOP);
      expect(secrets.state).toEqual({
        keychain: 'unprotected',
        keeping: 'memory',
        areOpen: true,
        isLocked: false,
      });
      await secrets.keep({ keeping: 'memory', forgetsLocked: false });
      expect([storedKeys(), secrets.of('shop'), secrets.state.areOpen]).toEqual([[], SHOP, false]);
    },
  );

  it('moves secrets from the fixed key to a secret service', async () => {
    await (await start('stopped', unchecked)).replace('shop', SHOP);
    const secrets = await start();
    expect([storedKeys(), secrets.of('shop')]).toEqual([['v11'], SHOP]);
    expect(secrets.state).toMatchObject({ keeping: 'keychain', areOpen: false });
  });

  it('keeps its secrets while the secret service is stopped', async () => {
    await (await start()).replace('shop', SHOP);
    const secrets = await start('stopped');
    expect(secrets.hasLocked('shop')).toBe(true);
    await secrets.replace('shop', { password: 'typed again' });
    expect((await start()).of('shop')).toEqual(SHOP);
  });
});
