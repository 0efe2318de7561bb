// @module-tag integration
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { ProfileSecrets, type SecretsOptions } from './profile-secrets.ts';
import { newLock, type Vault } from './vault.ts';

const CERT = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n';
const KEY = '-----BEGIN PRIVATE KEY-----\nMC4C\n-----END PRIVATE KEY-----\n';
const SHOP = { ca: CERT, key: KEY, password: 'pässword' };
const LOCAL = { user: 'root', password: 'root password' };
const OLD = JSON.stringify({
  schemaVersion: 1,
  clusters: [
    { id: 'r-shop', ...SHOP },
    { id: 'dev', ...LOCAL },
  ],
});

let dir: string;
let keychain: Vault;
const open = (options: SecretsOptions = {}) => ProfileSecrets.open(dir, silentLogger, options);
const oldFile = () => join(dir, 'remote-secrets.json');
const keep = (keeping: 'memory' | 'passphrase', passphrase?: string) => ({
  keeping,
  forgetsLocked: false,
  ...(passphrase === undefined ? {} : { passphrase }),
});

/** Returns everything that someone who stole the folder could read. */
async function onDisk(): Promise<string> {
  const names = await readdir(dir);
  return (await Promise.all(names.map((name) => readFile(join(dir, name), 'utf8')))).join('\n');
}

describe('passwords and pasted keys', () => {
  beforeAll(async () => {
    keychain = (await newLock('of the system', 10)).vault;
  });
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-secrets-'));
  });
  afterEach(() => rm(dir, { recursive: true, force: true }));

  it('migrate from the legacy file to the keychain, and the legacy file is deleted', async () => {
    await writeFile(oldFile(), OLD);
    expect((await open({ keychain })).of('r-shop')).toEqual(SHOP);
    expect(await readdir(dir)).toEqual(['secrets.json']);
    expect(await onDisk()).not.toMatch(/pässword|root password|PRIVATE KEY/);
    const later = await open({ keychain });
    expect([later.of('r-shop'), later.of('dev')]).toEqual([SHOP, LOCAL]);
    expect(later.state).toMatchObject({ keeping: 'keychain', isLocked: false, areOpen: false });
  });

  it('stay in the keychain if a switch to a passphrase omits the passphrase', async () => {
    const secrets = await open({ keychain });
    await secrets.replace('dev', LOCAL);
    await expect(secrets.keep(keep('passphrase'))).rejects.toMatchObject({
      code: 'InvalidArgument',
    });
    expect((await open({ keychain })).of('dev')).toEqual(LOCAL);
  });

  it('keep their storage method if the new one cannot be saved', async () => {
    const secrets = await open({ keychain });
    await secrets.replace('dev', LOCAL);
    // A folder in place of the file makes the write fail, even for root.
    await rm(secrets.path);
    await mkdir(secrets.path);
    await expect(secrets.keep(keep('memory'))).rejects.toMatchObject({ code: 'DataDir' });
    await rm(secrets.path, { recursive: true });
    await secrets.replace('r-shop', SHOP);
    const later = await open({ keychain });
    expect([later.of('r-shop'), later.of('dev')]).toEqual([SHOP, LOCAL]);
  });

  it('survive a crash between writing the new file and deleting the legacy one', async () => {
    await writeFile(oldFile(), OLD);
    await open({ keychain });
    await writeFile(oldFile(), OLD);
    expect((await open({ keychain })).of('dev')).toEqual(LOCAL);
    expect(await readdir(dir)).toEqual(['secrets.json']);
  });

  it('stay in the legacy file if the keychain does not return what it stored', async () => {
    await writeFile(oldFile(), OLD);
    const broken = { lock: async () => 'x', unlock: async () => 'y' };
    expect((await open({ keychain: broken })).of('r-shop')).toEqual(SHOP);
    expect(await readFile(oldFile(), 'utf8')).toBe(OLD);
  });

  it('are read from the legacy file without a keychain until the user chooses a storage', async () => {
    await writeFile(oldFile(), OLD);
    const secrets = await open();
    expect(secrets.state).toEqual({
      keeping: 'memory',
      isLocked: false,
      areOpen: true,
      keychain: 'none',
    });
    // New secrets are not written to disk next to the existing ones.
    await secrets.replace('dev', { user: 'root', password: 'newer password' });
    expect(await onDisk()).not.toMatch(/root password|newer password/);
    expect((await open()).of('r-shop')).toEqual(SHOP);
    expect((await open()).of('dev')).toEqual({ user: 'root' });
    await secrets.keep(keep('memory'));
    expect(await onDisk()).not.toMatch(/pässword|PRIVATE KEY/);
    expect(secrets.of('r-shop')).toEqual(SHOP);
    expect((await open()).of('r-shop')).toEqual({ ca: CERT });
  });

  it('are encrypted with a passphrase, and unlock only with the correct one', async () => {
    const first = await open();
    await expect(first.keep(keep('passphrase', 'Zwölf'))).rejects.toThrow('too short');
    await first.keep(keep('passphrase', 'Zwölf Monde'));
    await first.replace('r-shop', SHOP);
    expect(await onDisk()).not.toMatch(/pässword|PRIVATE KEY|Zwölf/);

    const secrets = await open();
    expect(secrets.state).toMatchObject({ keeping: 'passphrase', isLocked: true });
    await expect(secrets.unlock('zwölf monde')).rejects.toMatchObject({ code: 'Unauthenticated' });
    await expect(secrets.keep(keep('memory'))).rejects.toMatchObject({
      code: 'FailedPrecondition',
    });
    // The user logs in before entering the passphrase.
    await secrets.replace('dev', LOCAL);
    expect(secrets.of('r-shop')).toEqual({ ca: CERT });
    await secrets.unlock('Zwölf Monde');
    expect(secrets.of('r-shop')).toEqual(SHOP);

    const later = await open({ passphrase: 'Zwölf Monde' });
    expect([later.of('r-shop'), later.of('dev')]).toEqual([SHOP, LOCAL]);
    await later.forget('dev');
    expect(await onDisk()).not.toContain('"dev"');
  });

  it('in the keychain stay intact while the app runs without a keychain', async () => {
    await (await open({ keychain })).replace('r-shop', SHOP);
    const elsewhere = await open();
    expect(elsewhere.state).toMatchObject({ keeping: 'keychain', isLocked: true });
    await elsewhere.replace('r-shop', { ...SHOP, password: 'typed again' });
    expect((await open({ keychain })).of('r-shop')).toEqual(SHOP);
  });

  it('stay intact while the app runs with the keychain of another account', async () => {
    await (await open({ keychain })).replace('dev', LOCAL);
    const foreign = await open({ keychain: (await newLock('of another account', 10)).vault });
    expect(foreign.of('dev').password).toBeUndefined();
    await foreign.replace('r-shop', SHOP);
    expect((await open({ keychain })).of('dev')).toEqual(LOCAL);
  });

  it('are not moved to a keychain whose protection cannot be checked', async () => {
    await writeFile(oldFile(), OLD);
    const isUsable = () => Promise.reject(new Error('the keychain does not respond'));
    const secrets = await open({ keychain: { ...keychain, isUsable } });
    expect(secrets.of('dev')).toEqual(LOCAL);
    expect(await readFile(oldFile(), 'utf8')).toBe(OLD);
  });
});
