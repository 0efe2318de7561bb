import { isDeepStrictEqual } from 'node:util';
import type { Disposable } from '../../../base/disposable.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/logger.ts';
import { Turns } from '../../../base/turns.ts';
import type { CallParsed } from '../../../contract/calls.ts';
import type { Keeping, SecretsState } from '../../../contract/clusters/secrets.ts';
import { failure } from '../../shared/errors.ts';
import { Signal } from '../../shared/signal.ts';
import { type KeptSecrets, openPart, type Secrets, SecretsFiles } from './secrets-files.ts';
import { newLock, openLock, type PassphraseLock, type Vault } from './vault.ts';

const MIN_PASSPHRASE_CHARS = 8;

export interface SecretsOptions {
  /** False: nothing is written, whatever was chosen. */
  keepsSecrets?: boolean;
  /** The system's; absent where there is none, as outside of the desktop app. */
  keychain?: Vault | 'unprotected';
  /** For whoever cannot be asked. */
  passphrase?: string;
}

/**
 * Passwords and pasted keys of all clusters. On the disk they are locked or not at all; what an earlier version wrote
 * unencrypted is used as it is until there is a vault or somebody chooses.
 */
export class ProfileSecrets {
  readonly #files: SecretsFiles;
  readonly #options: SecretsOptions;
  readonly #changes = new Signal<SecretsState>();
  #keeping: Keeping;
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
  readonly #turns = new Turns();

  private constructor(files: SecretsFiles, options: SecretsOptions) {
    this.#files = files;
    this.#options = options;
    this.#keeping = this.#keychain === null ? 'memory' : 'keychain';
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
    const { keychain } = this.#options;
    return {
      keeping: this.#keeping,
      isLocked: this.#isLocked,
      areOpen: this.#open.size > 0,
      keychain: keychain === 'unprotected' ? keychain : keychain === undefined ? 'none' : 'ready',
    };
  }

  /** At once and after each change. */
  follow(listener: (state: SecretsState) => void): Disposable {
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
    return this.#isLocked && this.#kept.get(id)?.locked !== undefined;
  }

  /** Throws DataDir. */
  replace(id: string, secrets: Secrets): Promise<void> {
    return this.#turns.take(async () => {
      if (isDeepStrictEqual(secrets, this.of(id))) return;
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
      vault = this.#keychain;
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

  get #keychain(): Vault | null {
    const { keychain = null } = this.#options;
    return keychain === 'unprotected' ? null : keychain;
  }

  get #isLocked(): boolean {
    return this.#keeping !== 'memory' && this.#vault === null;
  }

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
    const { passphrase } = this.#options;
    if (this.#keeping === 'keychain' && this.#keychain !== null) await this.#use(this.#keychain);
    else if (passphrase !== undefined) await this.unlock(passphrase);
  }

  /** What was given meanwhile is newer than what was locked. */
  async #use(vault: Vault): Promise<void> {
    const found = new Map(this.#secrets);
    for (const [id, { open, locked }] of this.#kept) {
      if (locked === undefined) continue;
      const text = await opened(vault, locked);
      if (text !== null) found.set(id, { ...open, ...JSON.parse(text), ...found.get(id) });
    }
    this.#vault = vault;
    const hasNews = this.#secrets.size > 0;
    this.#secrets = found;
    if (hasNews) await this.#save(found, new Map());
    this.#changes.emit(this.state);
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
