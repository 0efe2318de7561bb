import { isDeepStrictEqual } from 'node:util';
import type { Disposable } from '../../../base/disposable.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/logger.ts';
import { Sequencer } from '../../../base/sequencer.ts';
import type { CallParsed } from '../../../contract/calls.ts';
import type { Keeping, SecretsState } from '../../../contract/clusters/secrets.ts';
import { failure } from '../../shared/errors.ts';
import { Signal } from '../../shared/signal.ts';
import { type KeptSecrets, openPart, type Secrets, SecretsFiles } from './secrets-files.ts';
import { type Keychain, newLock, openLock, type PassphraseLock, type Vault } from './vault.ts';

const MIN_PASSPHRASE_CHARS = 8;

export interface SecretsOptions {
  /** False: nothing is written, whatever was chosen. */
  keepsSecrets?: boolean;
  /** The system's; absent where there is none, as outside of the desktop app. */
  keychain?: Keychain;
  /** For whoever cannot be asked. */
  passphrase?: string;
}

/**
 * Passwords and pasted keys of all clusters. On the disk they are locked or not at all; what an earlier version wrote
 * unencrypted or with a fixed key is used as it is until there is a vault or the user chooses.
 */
export class ProfileSecrets {
  readonly #files: SecretsFiles;
  readonly #options: SecretsOptions;
  readonly #changes = new Signal<SecretsState>();
  #keeping: Keeping;
  /** The keychain is checked when it is first needed, because that may prompt the user. */
  #keychainState: SecretsState['keychain'];
  /** Not merely what this host does where nobody said anything. */
  #isChosen = false;
  #lock: PassphraseLock | undefined;
  /** null: they are not kept, or nobody opened it yet. */
  #vault: Vault | null = null;
  /** As on the disk. */
  #kept = new Map<string, KeptSecrets>();
  /** Those that this process knows. */
  #secrets = new Map<string, Secrets>();
  /** Of these, what still lies unencrypted. */
  #open = new Map<string, Secrets>();
  /** Changes run one after the other: each begins with what the last one left. */
  readonly #turns = new Sequencer();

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
      logger.warn('passwords and keys stay locked', { error: errorMessage(error) });
    }
    return secrets;
  }

  get state(): SecretsState {
    const isLocked = this.#isLocked;
    return {
      // Without an open vault, new secrets stay in memory.
      keeping: this.#vault === null && !isLocked ? 'memory' : this.#keeping,
      isLocked,
      areOpen: this.#open.size > 0 || [...this.#kept.values()].some(this.#hasFixedKey),
      keychain: this.#keychainState,
    };
  }

  /** Reports the state now and after each change. Unless `isPassive` is set, it checks the keychain first. */
  async follow(listener: (state: SecretsState) => void, isPassive = false): Promise<Disposable> {
    if (!isPassive) await this.#turns.take(() => this.#checkKeychain());
    listener(this.state);
    return this.#changes.on(listener);
  }

  get path(): string {
    return (this.#open.size > 0 ? this.#files.open : this.#files.locked).path;
  }

  /** As far as they are known. */
  of(id: string | undefined): Secrets {
    if (id === undefined) return {};
    return this.#secrets.get(id) ?? this.#kept.get(id)?.open ?? {};
  }

  /** There are more that nobody has unlocked yet. */
  hasLocked(id: string): boolean {
    return this.#isLocked && this.#isProtected(this.#kept.get(id));
  }

  /** Throws DataDir. */
  replace(id: string, secrets: Secrets): Promise<void> {
    return this.#turns.take(async () => {
      if (isDeepStrictEqual(secrets, this.of(id))) return;
      const needsVault = !isDeepStrictEqual(secrets, openPart(secrets));
      if (needsVault && this.#keeping === 'keychain') await this.#checkKeychain();
      const all = new Map(this.#secrets).set(id, secrets);
      await this.#save(all, without(this.#open, id));
    });
  }

  /** Of a cluster that is gone. */
  forget(id: string): Promise<void> {
    return this.#turns.take(async () => {
      if (!this.#kept.has(id) && !this.#secrets.has(id)) return;
      const kept = without(this.#kept, id);
      await this.#save(without(this.#secrets, id), without(this.#open, id), kept);
    });
  }

  /** Throws Unauthenticated. */
  unlock(passphrase: string): Promise<void> {
    return this.#turns.take(async () => {
      if (this.#lock === undefined || this.#vault !== null) return;
      const vault = await openLock(this.#lock, passphrase);
      if (vault === null) throw failure('Unauthenticated', 'this is not the passphrase');
      await this.#use(vault);
    });
  }

  /** Throws FailedPrecondition, Unsupported, InvalidArgument. */
  keep(wanted: CallParsed<'secrets.keep'>): Promise<void> {
    return this.#turns.take(() => this.#keep(wanted));
  }

  async #keep({ keeping, passphrase, forgetsLocked }: CallParsed<'secrets.keep'>): Promise<void> {
    if (this.#isLocked && !forgetsLocked) {
      throw failure('FailedPrecondition', 'passwords and keys are locked', 'Unlock them first.');
    }
    let vault: Vault | null = null;
    let lock: PassphraseLock | undefined;
    if (keeping === 'keychain') {
      await this.#checkKeychain();
      vault = this.#keychainState === 'ready' ? (this.#options.keychain ?? null) : null;
      if (vault === null) throw failure('Unsupported', 'there is no keychain here');
    } else if (keeping === 'passphrase') {
      if (passphrase === undefined) throw failure('InvalidArgument', 'there is no passphrase');
      if (passphrase.length < MIN_PASSPHRASE_CHARS) {
        const hint = 'Take at least 8 characters: whoever has the file can try many.';
        throw failure('InvalidArgument', 'the passphrase is too short', hint);
      }
      ({ vault, lock } = await newLock(passphrase));
    }
    const before = [this.#keeping, this.#vault, this.#lock, this.#isChosen] as const;
    // What stays locked belongs to a vault that is given up.
    const kept = new Map([...this.#kept].map(([id, { open }]) => [id, { open }]));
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
    return [...this.#kept.values()].some((kept) => this.#isProtected(kept));
  }

  #isProtected(kept: KeptSecrets | undefined): boolean {
    return kept?.locked !== undefined && !this.#hasFixedKey(kept);
  }

  readonly #hasFixedKey = (kept: KeptSecrets | undefined): boolean => {
    if (this.#keeping !== 'keychain' || kept?.locked === undefined) return false;
    return this.#options.keychain?.hasFixedKey?.(kept.locked) === true;
  };

  async #read(): Promise<void> {
    const file = await this.#files.locked.read();
    this.#lock = file?.lock;
    this.#isChosen = file?.keeping !== undefined;
    this.#keeping = file?.keeping ?? this.#keeping;
    this.#kept = new Map(file?.clusters.map(({ id, ...kept }) => [id, kept]));
    // After a crash while they were taken over they are in both files.
    this.#open = await this.#files.readOpen();
    this.#secrets = new Map(this.#open);
  }

  async #openVault(): Promise<void> {
    const { passphrase, keychain } = this.#options;
    if (this.#keeping === 'keychain') {
      const hasLocked = [...this.#kept.values()].some(({ locked }) => locked !== undefined);
      const isNeeded = hasLocked || this.#open.size > 0 || keychain?.isUsable === undefined;
      if (isNeeded) await this.#checkKeychain();
    } else if (passphrase !== undefined) await this.unlock(passphrase);
  }

  /** Finds out once whether the keychain protects secrets, and opens those that it holds. */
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
    const hasNews = this.#secrets.size > 0 || this.state.areOpen;
    this.#secrets = found;
    if (hasNews) await this.#save(found, new Map());
    this.#changes.emit(this.state);
  }

  /** Returns the known secrets together with the stored ones. A secret that was entered meanwhile is newer. */
  async #withUnlocked(
    vault: Vault,
    isWanted: (kept: KeptSecrets) => boolean,
  ): Promise<Map<string, Secrets>> {
    const found = new Map(this.#secrets);
    for (const [id, kept] of this.#kept) {
      if (kept.locked === undefined || !isWanted(kept)) continue;
      const text = await opened(vault, kept.locked);
      if (text !== null) found.set(id, { ...kept.open, ...JSON.parse(text), ...found.get(id) });
    }
    return found;
  }

  /** `open`: what stays unencrypted, since nobody has chosen yet. */
  async #save(
    secrets: Map<string, Secrets>,
    open: ReadonlyMap<string, Secrets>,
    before: ReadonlyMap<string, KeptSecrets> = this.#kept,
  ): Promise<void> {
    if (this.#options.keepsSecrets !== false) {
      const kept = new Map(before);
      // While they are locked, new ones wait in memory for the passphrase.
      for (const [id, one] of this.#isLocked ? [] : secrets) {
        const isUnchanged = one === this.#secrets.get(id);
        if (this.#vault === null && isUnchanged && this.#hasFixedKey(kept.get(id))) continue;
        if (!open.has(id)) kept.set(id, await keptOf(one, this.#vault));
      }
      await this.#write(kept);
      // Only now: until then this was the only place.
      if (this.#open.size > open.size) await this.#files.writeOpen(open);
      this.#kept = kept;
    }
    this.#open = new Map(open);
    this.#secrets = secrets;
    this.#changes.emit(this.state);
  }

  async #write(kept: ReadonlyMap<string, KeptSecrets>): Promise<void> {
    const clusters = [...kept].map(([id, one]) => ({ id, ...one }));
    const isSaid = this.#isChosen || this.#vault !== null;
    await this.#files.locked.write({
      schemaVersion: 1,
      ...(isSaid ? { keeping: this.#keeping } : {}),
      ...(this.#lock === undefined ? {} : { lock: this.#lock }),
      clusters,
    });
  }
}

async function keptOf(secrets: Secrets, vault: Vault | null): Promise<KeptSecrets> {
  const open = openPart(secrets);
  const rest = Object.entries(secrets).filter(([name]) => !Object.hasOwn(open, name));
  if (vault === null || rest.length === 0) return { open };
  const text = JSON.stringify(Object.fromEntries(rest));
  const locked = await vault.lock(text);
  // The unencrypted ones are deleted afterwards.
  if ((await opened(vault, locked)) !== text)
    throw failure('DataDir', 'the keychain loses what it is given');
  return { open, locked };
}

/** null: not by this vault. */
async function opened(vault: Vault, locked: string): Promise<string | null> {
  try {
    return await vault.unlock(locked);
  } catch {
    return null;
  }
}

function without<T>(map: ReadonlyMap<string, T>, id: string): Map<string, T> {
  return new Map([...map].filter(([other]) => other !== id));
}
