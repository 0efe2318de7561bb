/**
 * Stores the operations of one cluster on disk:
 *
 *     b3.journal          the operation, see journal-format.ts
 *     b3.journal.pending  its transactions that have no outcome yet
 *     b3.import           the keys of an unfinished import
 *     b3.hidden           an empty file for a dismissed undo whose journal is still needed, see operation-retention.ts
 *     b3.removed          an empty file that keeps the highest id from being used again
 *     claim-…/            the process that runs an operation, see operation-claim.ts
 *
 * The app and several commands may use a folder at the same time. Each caches the list, and reads a journal again
 * after another process has changed it.
 */
import { lstatSync } from 'node:fs';
import { copyFile, link, lstat, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Disposable } from '#base/disposable.ts';
import { type CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import { cleanUp, warnOfLeftover } from '#base/fs/clean-up.ts';
import { namesIn } from '#base/fs/entries.ts';
import { Sequencer } from '#base/sequencer.ts';
import { keysMessage } from '#messages/keys.ts';
import { ownerHint } from '#supervisor/owner-hint.ts';
import { failure } from '../../shared/errors.ts';
import type { AppliedEdit } from '../key-edit.ts';
import type { RunProgress } from './bulk-progress.ts';
import { type EditJournal, journalOf } from './edit-journal.ts';
import {
  type Claimant,
  claimedBy,
  clusterIdOf,
  findClaimant,
  OperationClaim,
  requestCancel,
} from './operation-claim.ts';
import { OperationFile, pendingPathOf } from './operation-file.ts';
import type { OperationHeader } from './operation-header.ts';
import { deletableOf, dismissedWith, expiredOf } from './operation-retention.ts';
import { Operation, type StoredOperation } from './operation-state.ts';

/** How often a followed list checks for the changes of other processes. */
const FOLLOW_POLL_MS = 250;

/** An operation whose journal is damaged or was written by a later version. It can only be removed. */
export interface UnreadableOperation {
  id: string;
  modifiedAtMs: number;
  error: CodedError;
}

type Operations = Map<string, StoredOperation | UnreadableOperation>;

export class OperationFolder {
  readonly #path: string;
  /** Loaded on first use. */
  #stored: Promise<Operations> | null = null;
  /** The version of each journal that the cache reflects. */
  readonly #versions = new Map<string, string | undefined>();
  /** The journals that this process is writing, for which the cache is ahead of the disk. */
  readonly #writing = new Set<string>();
  #own: { claim: OperationClaim; id?: string } | undefined;
  /** The other process that was running an operation at the last refresh. */
  #other: Claimant | undefined;

  /** An edit can be recorded while another operation starts, and each needs its own id. */
  readonly #creations = new Sequencer();

  constructor(path: string) {
    this.#path = path;
  }

  get clusterId(): string {
    return clusterIdOf(this.#path);
  }

  /**
   * Keeps other processes from running an operation until `release`, and reads their changes. `onCancel` is called if
   * one of them cancels the operation. Throws FailedPrecondition, DataDir.
   */
  async claim(onCancel: () => void): Promise<void> {
    this.#own = { claim: await OperationClaim.acquire(this.#path, onCancel) };
    await this.#refresh();
  }

  /** Names the operation that runs under the claim. */
  announce(id: string): void {
    if (this.#own === undefined) return;
    this.#writing.add(id);
    this.#own.id = id;
    this.#own.claim.announce(id);
  }

  release(): void {
    if (this.#own?.id !== undefined) this.#finishWriting(this.#own.id);
    this.#own?.claim.release();
    this.#own = undefined;
  }

  /** Returns the pid of another process that runs this operation. */
  runnerOf(id: string): number | undefined {
    return this.#other?.id === id ? this.#other.pid : undefined;
  }

  /** Cancels the operation if another process runs it. */
  async cancelElsewhere(id: string): Promise<void> {
    const other = await findClaimant(this.#path, this.#own?.claim);
    if (other?.id === id) requestCancel(other);
  }

  /** Reads the changes of other processes. Throws FailedPrecondition if one runs or undoes `id`, by default any operation. */
  async requireUnclaimed(id?: string): Promise<void> {
    const running = (await this.#refresh()).get(this.#other?.id ?? '');
    if (this.#other === undefined) return;
    const work = running !== undefined && 'header' in running ? running.header.work : undefined;
    const used = [this.#other.id, work?.kind === 'undo' ? work.of : undefined];
    if (id === undefined || used.includes(id)) throw claimedBy(this.#other, this.#path);
  }

  /** Keeps the list current, and calls the listener while other processes change it. */
  followOthers(listener: () => void): Disposable {
    let seen = versionOf(this.#path);
    let wasClaimed = false;
    let isReading = false;
    const read = async (): Promise<void> => {
      isReading = true;
      // The listener's own read reports a failure.
      await this.#refresh().catch(() => {});
      wasClaimed = this.#other !== undefined;
      isReading = false;
    };
    void read();
    const timer = setInterval(() => {
      const version = versionOf(this.#path);
      if (isReading || (version === seen && !wasClaimed)) return;
      seen = version;
      void read().then(listener);
    }, FOLLOW_POLL_MS);
    return { dispose: () => clearInterval(timer) };
  }

  /** Returns every operation, newest first, including hidden ones. */
  async list(): Promise<(Operation | UnreadableOperation)[]> {
    const newestFirst = (a: { id: string }, b: { id: string }) => numberOf(b.id) - numberOf(a.id);
    const stored = [...(await this.#all()).values()].sort(newestFirst);
    const readable = stored.filter((one) => 'header' in one);
    const linked = Operation.link(readable, this.#own?.id ?? this.#other?.id);
    return [...linked, ...stored.filter((one) => 'error' in one)].sort(newestFirst);
  }

  /** Returns the readable operations, newest first. */
  async all(): Promise<Operation[]> {
    return (await this.list()).filter((one) => 'header' in one);
  }

  /** Throws NotFound, or DataDir if its journal is unreadable. */
  async get(id: string, { mayBeHidden = false } = {}): Promise<Operation> {
    const found = (await this.list()).find((one) => one.id === id);
    if (found !== undefined && 'error' in found) throw found.error;
    if (found === undefined || (found.isHidden && !mayBeHidden)) {
      throw failure('NotFound', keysMessage('operationUnknown'));
    }
    return found;
  }

  /** Creates a journal. `file` holds the keys of an import; it is hard-linked, so it must not change afterwards. */
  create(header: OperationHeader, file?: string): Promise<{ id: string; journal: OperationFile }> {
    return this.#creations.take(async () => {
      const stored = await this.#all();
      const { id, journal } = await this.#createJournal(header, file);
      stored.set(id, { id, header, progress: journal.progress });
      return { id, journal };
    });
  }

  /** Records the edits of one save as a finished operation, and returns its id. */
  async addEdit(...edits: [AppliedEdit, ...AppliedEdit[]]): Promise<string> {
    const id = await this.#addFinished(journalOf(edits));
    await this.prune();
    return id;
  }

  #addFinished({ header, transactions, progress }: EditJournal): Promise<string> {
    return this.#creations.take(async () => {
      const stored = await this.#all();
      const { id, journal } = await this.#createJournal(header);
      try {
        await journal.recordOutcomes(transactions);
      } catch (error) {
        await journal.close();
        await cleanUp(this.#journalPath(id));
        this.#writing.delete(id);
        throw error;
      }
      await journal.close();
      stored.set(id, { id, header, progress });
      this.#finishWriting(id);
      return id;
    });
  }

  async #createJournal(
    header: OperationHeader,
    file?: string,
  ): Promise<{ id: string; journal: OperationFile }> {
    await mkdir(this.#path, { recursive: true, mode: 0o700 });
    const id = `b${Math.max(0, ...(await readdir(this.#path)).map(numberOf)) + 1}`;
    this.#writing.add(id);
    try {
      if (file !== undefined) {
        const path = this.importPath(id);
        // Some file systems do not support hard links.
        await link(file, path).catch(() => copyFile(file, path));
      }
      return { id, journal: await OperationFile.create(this.#journalPath(id), header) };
    } catch (error) {
      this.#writing.delete(id);
      if (file !== undefined) await this.removeImport(id);
      // An edit needs no claim, so another process may have taken the id.
      if (systemErrorCode(error) === 'EEXIST') return this.#createJournal(header, file);
      throw error;
    }
  }

  /** Opens a journal after checking all its records. Throws NotFound, or DataDir if it is unreadable. */
  async open(id: string, { withPending = false } = {}): Promise<OperationFile> {
    await this.get(id, { mayBeHidden: true });
    try {
      return await OperationFile.open(this.#journalPath(id), { verifies: true, withPending });
    } catch (cause) {
      const unreadable = await this.#unreadable(id, cause);
      const stored = await this.#all();
      if (stored.has(id)) stored.set(id, unreadable);
      throw unreadable.error;
    }
  }

  /** Passes a journal to `read`, which must not write to it. Throws like `open`. */
  async withJournal<T>(id: string, read: (journal: OperationFile) => Promise<T>): Promise<T> {
    const journal = await this.open(id);
    return read(journal).finally(() => journal.close());
  }

  /** Returns the path of the file that holds the keys of an import. */
  importPath(id: string): string {
    return join(this.#path, `${id}.import`);
  }

  /** Deletes the keys of an import that will not be resumed. */
  async removeImport(id: string): Promise<void> {
    const path = this.importPath(id);
    for (const file of [path, `${path}.lines`]) await cleanUp(file);
  }

  async setProgress(id: string, progress: RunProgress): Promise<void> {
    const stored = (await this.#all()).get(id);
    if (stored !== undefined && 'progress' in stored) stored.progress = progress;
  }

  async remove(id: string): Promise<void> {
    const stored = await this.#all();
    if (!stored.has(id)) return;
    // The journal is deleted last, so that a crash leaves no data of an unlisted operation.
    await this.removeImport(id);
    await cleanUp(pendingPathOf(this.#journalPath(id)));
    // Removing an operation must work on a full disk, too.
    await this.#reserve(id).catch(() => {});
    await rm(this.#journalPath(id), { recursive: true, force: true });
    await cleanUp(this.#hiddenPath(id));
    stored.delete(id);
  }

  /** Takes an operation off the list, and returns the ids of all that leave with it. Throws FailedPrecondition. */
  async dismiss(id: string): Promise<string[]> {
    await this.requireUnclaimed(id);
    const all = await this.all();
    const operation = all.find((one) => one.id === id);
    if (operation === undefined) {
      await this.remove(id);
      return [id];
    }
    const dismissed = dismissedWith(operation, this.clusterId);
    const deletable = deletableOf(all, dismissed);
    for (const one of deletable) await this.remove(one.id);
    for (const one of dismissed.filter((other) => !deletable.includes(other))) {
      await writeFile(this.#hiddenPath(one.id), '', { mode: 0o600 });
    }
    await this.#refresh();
    return dismissed.map((one) => one.id);
  }

  /** Deletes old operations. */
  async prune(): Promise<void> {
    await this.#refresh();
    // The other process may be about to undo an old operation, and prunes when it has finished.
    if (this.#other !== undefined) return;
    const all = await this.all();
    const blocked = new Set<Operation>();
    for (const { id, root } of deletableOf(all, expiredOf(all))) {
      if (blocked.has(root)) continue;
      // An operation that cannot be deleted stays listed with its undos, so the next call retries it.
      await this.remove(id).catch((error: unknown) => {
        blocked.add(root);
        warnOfLeftover(this.#journalPath(id), error);
      });
    }
  }

  /** Makes new operations get ids above this number. */
  async numberFrom(number: number): Promise<void> {
    await mkdir(this.#path, { recursive: true, mode: 0o700 });
    await this.#reserve(`b${number}`);
  }

  /** A command that was printed for this id must never undo a later operation. */
  async #reserve(id: string): Promise<void> {
    const names = await readdir(this.#path);
    if (names.some((name) => numberOf(name) > numberOf(id))) return;
    await writeFile(join(this.#path, `${id}.removed`), '', { mode: 0o600 });
    const older = names.filter(
      (name) => name.endsWith('.removed') && numberOf(name) < numberOf(id),
    );
    for (const name of older) await cleanUp(join(this.#path, name));
  }

  #all(): Promise<Operations> {
    return this.#stored ?? this.#refresh();
  }

  #refresh(): Promise<Operations> {
    const empty = (): Operations => new Map();
    const cached = this.#stored?.catch(empty) ?? Promise.resolve(empty());
    this.#stored = cached.then((stored) => this.#readChanges(stored));
    return this.#stored;
  }

  async #readChanges(stored: Operations): Promise<Operations> {
    const names = namesIn(this.#path);
    // The claim is read before the journals, so that an operation without one is seen in its final state.
    const other = await findClaimant(this.#path, this.#own?.claim);
    const ids = names.flatMap((name) => /^(b\d{1,9})\.journal$/.exec(name)?.[1] ?? []);
    for (const id of new Set([...ids, ...stored.keys()])) {
      const [path, cached] = [this.#journalPath(id), stored.get(id)];
      const isRunning = other?.id === id;
      const version = versionOf(path);
      const isCurrent =
        cached !== undefined && version !== undefined && version === this.#versions.get(id);
      if (this.#writing.has(id) || (isCurrent && !isRunning)) continue;
      const read = await this.#read(id, isRunning);
      if (this.#writing.has(id) || stored.get(id) !== cached) continue;
      // The other process has created the file, but has not written its header yet.
      if ('error' in read && other !== undefined && version?.startsWith('0 ')) continue;
      if (versionOf(path) === undefined) stored.delete(id);
      else stored.set(id, read);
      this.#versions.set(id, isRunning ? undefined : version);
    }
    for (const id of this.#versions.keys()) if (!stored.has(id)) this.#versions.delete(id);
    for (const one of stored.values()) {
      if ('header' in one) one.isHidden = names.includes(`${one.id}.hidden`);
    }
    this.#other = other;
    return stored;
  }

  async #read(id: string, isRunning: boolean): Promise<StoredOperation | UnreadableOperation> {
    try {
      const journal = await OperationFile.open(this.#journalPath(id), { withPending: !isRunning });
      await journal.close();
      return { id, header: journal.header, progress: journal.progress };
    } catch (cause) {
      return this.#unreadable(id, cause);
    }
  }

  #finishWriting(id: string): void {
    this.#writing.delete(id);
    this.#versions.set(id, versionOf(this.#journalPath(id)));
  }

  async #unreadable(id: string, cause: unknown): Promise<UnreadableOperation> {
    const path = this.#journalPath(id);
    const error = failure(
      'DataDir',
      keysMessage('journalUnreadable', { path, cause: errorMessage(cause) }),
      ownerHint(path, cause) ?? keysMessage('journalUnreadableHint'),
    );
    const modifiedAtMs = Math.round((await lstat(path).catch(() => null))?.mtimeMs ?? Date.now());
    return { id, modifiedAtMs, error };
  }

  #hiddenPath(id: string): string {
    return join(this.#path, `${id}.hidden`);
  }

  #journalPath(id: string): string {
    return join(this.#path, `${id}.journal`);
  }
}

/** Returns the size and the modification time of a file, or undefined if it is missing. */
function versionOf(path: string): string | undefined {
  try {
    const { size, mtimeMs } = lstatSync(path);
    return `${size} ${mtimeMs}`;
  } catch {
    return undefined;
  }
}

/** Returns the number in an id or in the name of an operation's file, and 0 for other names. */
function numberOf(name: string): number {
  return Number(/^b(\d{1,9})(\.|$)/.exec(name)?.[1] ?? 0);
}
