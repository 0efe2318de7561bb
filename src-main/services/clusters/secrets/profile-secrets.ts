import { isDeepStrictEqual } from 'node:util';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { Keeping, SecretsState } from '#contract/clusters/secrets.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure } from '../../shared/errors.ts';
import { publicPart, type Secrets, SecretsFiles, type StoredSecrets } from './secrets-files.ts';
import { type Keychain, newLock, openLock, type PassphraseLock, type Vault } from './vault.ts';

const MIN_PASSPHRASE_CHARS = 8;

export interface SecretsOptions {
  /** If false, nothing is written to disk, whatever the user chose. */
  keepsSecrets?: boolean;
  /** The system keychain. Only the desktop app has one. */
  keychain?: Keychain;
  /** For unattended use, where the user cannot be prompted. */
  passphrase?: string;
}

/**
 * Stores the passwords and pasted keys of all clusters. They are written to disk encrypted or not at all. Secrets that
 * an earlier version wrote unencrypted or with a fixed key stay usable until a vault is available or the user chooses a
 * storage method.
 */
export class ProfileSecrets {
  readonly #files: SecretsFiles;
  readonly #options: SecretsOptions;
  readonly #changes = new Emitter<SecretsState>();
  #keeping: Keeping;
  /** The keychain is checked when it is first needed, because that may prompt the user. */
  #keychainState: SecretsState['keychain'];
  /** The user chose the storage method; otherwise it is the host's default. */
  #isChosen = false;
  #lock: PassphraseLock | undefined;
  /** null if secrets are not stored, or the vault is still locked. */
  #vault: Vault | null = null;
  /** The entries on disk. */
  #stored = new Map<string, StoredSecrets>();
  /** The secrets that this process has in memory. */
  #secrets = new Map<string, Secrets>();
  /** The secrets that are still unencrypted on disk. */
  #unencrypted = new Map<string, Secrets>();
  /** Serializes changes, because each builds on the result of the previous one. */
  readonly #queue = new Sequencer();

  private constructor(files: SecretsFiles, options: SecretsOptions) {
    this.#files = files;
    this.#options = options;
    const { keychain } = options;
    this.#keeping = keychain === undefined ? 'memory' : 'keychain';
    this.#keychainState = keychain === undefined ? 'none' : 'unchecked';
  }

  /** Throws DataDir. */
  static async open(
    dataDir: string,
    logger: Logger,
    options: SecretsOptions,
  ): Promise<ProfileSecrets> {
    const secrets = new ProfileSecrets(new SecretsFiles(dataDir, logger), options);
    await secrets.#read();
    try {
      await secrets.#openVault();
    } catch (error) {
      logger.warn('cannot unlock the passwords and keys', { error: errorMessage(error) });
    }
    return secrets;
  }

  get state(): SecretsState {
    const isLocked = this.#isLocked;
    return {
      // Without an open vault, new secrets stay in memory.
      keeping: this.#vault === null && !isLocked ? 'memory' : this.#keeping,
      isLocked,
      areOpen: this.#unencrypted.size > 0 || [...this.#stored.values()].some(this.#hasFixedKey),
      keychain: this.#keychainState,
    };
  }

  /** Reports the state now and after each change. Unless `isPassive` is set, it checks the keychain first. */
  async follow(listener: (state: SecretsState) => void, isPassive = false): Promise<Disposable> {
    if (!isPassive) await this.#queue.take(() => this.#checkKeychain());
    listener(this.state);
    return this.#changes.on(listener);
  }

  get path(): string {
    return (this.#unencrypted.size > 0 ? this.#files.open : this.#files.locked).path;
  }

  /** Returns a cluster's secrets, except those that are still locked. */
  of(id: string | undefined): Secrets {
    if (id === undefined) return {};
    return this.#secrets.get(id) ?? this.#stored.get(id)?.open ?? {};
  }

  /** Returns whether the cluster has secrets that are still locked. */
  hasLocked(id: string): boolean {
    return this.#isLocked && this.#isProtected(this.#stored.get(id));
  }

  /** Throws DataDir. */
  replace(id: string, secrets: Secrets): Promise<void> {
    return this.#queue.take(async () => {
      if (isDeepStrictEqual(secrets, this.of(id))) return;
      const needsVault = !isDeepStrictEqual(secrets, publicPart(secrets));
      if (needsVault && this.#keeping === 'keychain') await this.#checkKeychain();
      const all = new Map(this.#secrets).set(id, secrets);
      await this.#save(all, without(this.#unencrypted, id));
    });
  }

  /** Deletes the secrets of a removed cluster. */
  forget(id: string): Promise<void> {
    return this.#queue.take(async () => {
      if (!this.#stored.has(id) && !this.#secrets.has(id)) return;
      const kept = without(this.#stored, id);
      await this.#save(without(this.#secrets, id), without(this.#unencrypted, id), kept);
    });
  }

  /** Throws Unauthenticated. */
  unlock(passphrase: string): Promise<void> {
    return this.#queue.take(async () => {
      if (this.#lock === undefined || this.#vault !== null) return;
      const vault = await openLock(this.#lock, passphrase);
      if (vault === null) throw failure('Unauthenticated', clustersMessage('wrongPassphrase'));
      await this.#use(vault);
    });
  }

  /** Throws FailedPrecondition, Unsupported, InvalidArgument. */
  keep(wanted: CallParsed<'secrets.keep'>): Promise<void> {
    return this.#queue.take(() => this.#keep(wanted));
  }

  async #keep({ keeping, passphrase, forgetsLocked }: CallParsed<'secrets.keep'>): Promise<void> {
    if (this.#isLocked && !forgetsLocked) {
      throw failure(
        'FailedPrecondition',
        clustersMessage('secretsLocked'),
        clustersMessage('secretsLockedHint'),
      );
    }
    let vault: Vault | null = null;
    let lock: PassphraseLock | undefined;
    if (keeping === 'keychain') {
      await this.#checkKeychain();
      vault = this.#keychainState === 'ready' ? (this.#options.keychain ?? null) : null;
      if (vault === null) throw failure('Unsupported', clustersMessage('noKeychain'));
    } else if (keeping === 'passphrase') {
      if (passphrase === undefined)
        throw failure('InvalidArgument', clustersMessage('passphraseRequired'));
      if (passphrase.length < MIN_PASSPHRASE_CHARS) {
        const hint = clustersMessage('passphraseTooShortHint', { min: MIN_PASSPHRASE_CHARS });
        throw failure('InvalidArgument', clustersMessage('passphraseTooShort'), hint);
      }
      ({ vault, lock } = await newLock(passphrase));
    }
    const before = [this.#keeping, this.#vault, this.#lock, this.#isChosen] as const;
    // The encrypted parts belong to the previous vault, so they are dropped.
    const kept = new Map([...this.#stored].map(([id, { open }]) => [id, { open }]));
    [this.#keeping, this.#vault, this.#lock, this.#isChosen] = [keeping, vault, lock, true];
    try {
      await this.#save(this.#secrets, new Map(), kept);
    } catch (error) {
      [this.#keeping, this.#vault, this.#lock, this.#isChosen] = before;
      throw error;
    }
  }

  get #isLocked(): boolean {
    if (this.#keeping === 'memory' || this.#vault !== null) return false;
    if (this.#keeping === 'passphrase' || this.#keychainState === 'none') return true;
    return [...this.#stored.values()].some((kept) => this.#isProtected(kept));
  }

  #isProtected(kept: StoredSecrets | undefined): boolean {
    return kept?.locked !== undefined && !this.#hasFixedKey(kept);
  }

  readonly #hasFixedKey = (kept: StoredSecrets | undefined): boolean => {
    if (this.#keeping !== 'keychain' || kept?.locked === undefined) return false;
    return this.#options.keychain?.hasFixedKey?.(kept.locked) === true;
  };

  async #read(): Promise<void> {
    const file = await this.#files.locked.read();
    this.#lock = file?.lock;
    this.#isChosen = file?.keeping !== undefined;
    this.#keeping = file?.keeping ?? this.#keeping;
    this.#stored = new Map(file?.clusters.map(({ id, ...kept }) => [id, kept]));
    // After a crash during migration, a secret can be in both files.
    this.#unencrypted = await this.#files.readUnencrypted();
    this.#secrets = new Map(this.#unencrypted);
  }

  async #openVault(): Promise<void> {
    const { passphrase, keychain } = this.#options;
    if (this.#keeping === 'keychain') {
      const hasLocked = [...this.#stored.values()].some(({ locked }) => locked !== undefined);
      const isNeeded = hasLocked || this.#unencrypted.size > 0 || keychain?.isUsable === undefined;
      if (isNeeded) await this.#checkKeychain();
    } else if (passphrase !== undefined) await this.unlock(passphrase);
  }

  /** Checks once whether the keychain protects secrets, and decrypts the secrets that it holds. */
  async #checkKeychain(): Promise<void> {
    const { keychain } = this.#options;
    if (keychain === undefined || this.#keychainState !== 'unchecked') return;
    const isUsable = (await keychain.isUsable?.().catch(() => false)) ?? true;
    this.#keychainState = isUsable ? 'ready' : 'unprotected';
    if (this.#keeping === 'keychain') {
      if (isUsable) return this.#use(keychain);
      this.#secrets = await this.#withUnlocked(keychain, this.#hasFixedKey);
    }
    this.#changes.emit(this.state);
  }

  /** Opens the secrets with this vault, and moves those that are not yet protected into it. */
  async #use(vault: Vault): Promise<void> {
    const found = await this.#withUnlocked(vault, () => true);
    this.#vault = vault;
    const needsSave = this.#secrets.size > 0 || this.state.areOpen;
    this.#secrets = found;
    if (needsSave) await this.#save(found, new Map());
    this.#changes.emit(this.state);
  }

  /** Returns the known secrets together with the stored ones. A secret that was entered meanwhile is newer. */
  async #withUnlocked(
    vault: Vault,
    isWanted: (kept: StoredSecrets) => boolean,
  ): Promise<Map<string, Secrets>> {
    const found = new Map(this.#secrets);
    for (const [id, kept] of this.#stored) {
      if (kept.locked === undefined || !isWanted(kept)) continue;
      const text = await tryDecrypt(vault, kept.locked);
      if (text !== null) found.set(id, { ...kept.open, ...JSON.parse(text), ...found.get(id) });
    }
    return found;
  }

  /** `open` holds the secrets that stay unencrypted, because the user has not chosen a storage method yet. */
  async #save(
    secrets: Map<string, Secrets>,
    open: ReadonlyMap<string, Secrets>,
    before: ReadonlyMap<string, StoredSecrets> = this.#stored,
  ): Promise<void> {
    if (this.#options.keepsSecrets !== false) {
      const kept = new Map(before);
      // While the vault is locked, new secrets stay in memory.
      for (const [id, one] of this.#isLocked ? [] : secrets) {
        const isUnchanged = one === this.#secrets.get(id);
        if (this.#vault === null && isUnchanged && this.#hasFixedKey(kept.get(id))) continue;
        if (!open.has(id)) kept.set(id, await toStored(one, this.#vault));
      }
      await this.#write(kept);
      // The unencrypted copy is removed only after the encrypted one has been written.
      if (this.#unencrypted.size > open.size) await this.#files.writeUnencrypted(open);
      this.#stored = kept;
    }
    this.#unencrypted = new Map(open);
    this.#secrets = secrets;
    this.#changes.emit(this.state);
  }

  async #write(kept: ReadonlyMap<string, StoredSecrets>): Promise<void> {
    const clusters = [...kept].map(([id, one]) => ({ id, ...one }));
    const isDecided = this.#isChosen || this.#vault !== null;
    await this.#files.locked.write({
      schemaVersion: 1,
      ...(isDecided ? { keeping: this.#keeping } : {}),
      ...(this.#lock === undefined ? {} : { lock: this.#lock }),
      clusters,
    });
  }
}

async function toStored(secrets: Secrets, vault: Vault | null): Promise<StoredSecrets> {
  const open = publicPart(secrets);
  const rest = Object.entries(secrets).filter(([name]) => !Object.hasOwn(open, name));
  if (vault === null || rest.length === 0) return { open };
  const text = JSON.stringify(Object.fromEntries(rest));
  const locked = await vault.lock(text);
  // Verifies the round trip, because the unencrypted copy is deleted afterwards.
  if ((await tryDecrypt(vault, locked)) !== text)
    throw failure('DataDir', clustersMessage('keychainBroken'));
  return { open, locked };
}

/** Decrypts the text. Returns null if another vault encrypted it. */
async function tryDecrypt(vault: Vault, locked: string): Promise<string | null> {
  try {
    return await vault.unlock(locked);
  } catch {
    return null;
  }
}

function without<T>(map: ReadonlyMap<string, T>, id: string): Map<string, T> {
  return new Map([...map].filter(([other]) => other !== id));
}
