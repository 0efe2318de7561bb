/**
 * Stores the operations of one cluster on disk:
 *
 *     b3.journal   the operation, see operation-file.ts
 *     b3.import    the keys of an unfinished import
 *     b3.removed   an empty file that keeps the highest id from being used again
 */
import { copyFile, link, lstat, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CodedError, errorMessage } from '#base/errors.ts';
import { cleanUp, warnOfLeftover } from '#base/fs/clean-up.ts';
import { Sequencer } from '#base/sequencer.ts';
import {
  MAX_EDIT_BYTES_KEPT,
  MAX_EDITS_KEPT,
  MAX_OPERATIONS_KEPT,
} from '#contract/keys/operations.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import { planUndo } from '../edit-undo.ts';
import type { AppliedEdit } from '../key-edit.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import { type Attempt, NOTHING_DONE, progressAfter, type RunProgress } from './bulk-runner.ts';
import { type EditInfo, editOf, OperationFile, type OperationHeader } from './operation-file.ts';

export interface StoredOperation {
  id: string;
  begun: OperationHeader;
  now: RunProgress;
}

/** An operation whose journal is damaged or was written by a later version. It can only be removed. */
export interface UnreadableOperation {
  id: string;
  modifiedAtMs: number;
  error: CodedError;
}

type Operations = Map<string, StoredOperation | UnreadableOperation>;

export class OperationFolder {
  readonly #path: string;
  /** Oldest first. Loaded on first use. */
  #stored: Promise<Operations> | null = null;

  /** An edit can be recorded while another operation starts, and each needs its own id. */
  readonly #creations = new Sequencer();

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns every operation, newest first. */
  async list(): Promise<(StoredOperation | UnreadableOperation)[]> {
    return [...(await this.#all()).values()].reverse();
  }

  /** Returns the readable operations, newest first. */
  async all(): Promise<StoredOperation[]> {
    return (await this.list()).filter((one) => 'begun' in one);
  }

  /** Throws NotFound, or DataDir if its journal is unreadable. */
  async get(id: string): Promise<StoredOperation> {
    const stored = (await this.#all()).get(id);
    if (stored === undefined) {
      throw failure('NotFound', keysMessage('operationUnknown'));
    }
    if ('error' in stored) throw stored.error;
    return stored;
  }

  /** Creates a journal. `file` holds the keys of an import; it is hard-linked, so it must not change afterwards. */
  create(begun: OperationHeader, file?: string): Promise<{ id: string; journal: OperationFile }> {
    return this.#creations.take(async () => {
      const stored = await this.#all();
      const { id, journal } = await this.#createJournal(begun, file);
      stored.set(id, { id, begun, now: journal.now });
      return { id, journal };
    });
  }

  /** Records a change to one key as a finished operation of one transaction, and returns its id. */
  async addEdit({ etcdId, key, before, after, revision }: AppliedEdit): Promise<string> {
    const expectModRevision = before?.modRevision ?? 0;
    const old = before === null ? null : { value: before.value, lease: before.lease };
    const attempt: Attempt = {
      steps: [{ changes: [{ key, expectModRevision, put: after, old }], at: 0 }],
      left: { keys: [], size: 0 },
      reach: { at: 0, behind: 0, total: 1 },
    };
    const edit: EditInfo = {
      verb: before === null ? 'create' : after === null ? 'delete' : 'save',
      bytes: key.length + (before?.value.length ?? 0) + (after?.value.length ?? 0),
      isReverted: false,
    };
    const work = { kind: 'edit', revision: expectModRevision, edit } as const;
    const now: RunProgress = { ...progressAfter(NOTHING_DONE, attempt, revision), ended: 'done' };
    const begun = { startedAtMs: Date.now(), etcdId, place: key, work };
    const id = await this.#addFinished(begun, attempt, now);
    await this.prune();
    return id;
  }

  /** Returns the fields that the undo of an edit adds to its work; none for a bulk operation. Throws Conflict. */
  async planEditUndo(etcd: PlanEtcd, undone: StoredOperation): Promise<{ edit?: EditInfo }> {
    const info = editOf(undone.begun.work);
    if (info === null) return {};
    const edit = { verb: info.verb, bytes: info.bytes, isReverted: !info.isReverted };
    const journal = await this.open(undone.id);
    const last = await journal.lastDone().finally(() => journal.close());
    const change = last?.steps[0]?.changes[0];
    if (last === null || change === undefined || change.put === 'stays') return { edit };
    const undos = (await this.all()).filter(
      ({ begun: { work, place } }) => work.kind === 'undo' && work.edit && change.key.equals(place),
    );
    const plan = await planUndo(etcd, {
      key: change.key,
      revision: last.revision,
      written: change.put?.value ?? null,
      formerLease: change.old?.lease ?? 0n,
      lastUndoRevision: Math.max(0, ...undos.map(({ now }) => now.revision)),
    });
    return { edit: { ...edit, ...plan } };
  }

  #addFinished(begun: OperationHeader, attempt: Attempt, now: RunProgress): Promise<string> {
    return this.#creations.take(async () => {
      const stored = await this.#all();
      const { id, journal } = await this.#createJournal(begun);
      try {
        await journal.tried(attempt);
        await journal.answered(now.revision, [], now);
      } catch (error) {
        await journal.close();
        await cleanUp(this.#journalPath(id));
        throw error;
      }
      await journal.close();
      stored.set(id, { id, begun, now });
      return id;
    });
  }

  async #createJournal(
    begun: OperationHeader,
    file?: string,
  ): Promise<{ id: string; journal: OperationFile }> {
    await mkdir(this.#path, { recursive: true, mode: 0o700 });
    const id = `b${Math.max(0, ...(await readdir(this.#path)).map(numberOf)) + 1}`;
    try {
      if (file !== undefined) {
        const path = this.importPath(id);
        // Some file systems do not support hard links.
        await link(file, path).catch(() => copyFile(file, path));
      }
      return { id, journal: await OperationFile.create(this.#journalPath(id), begun) };
    } catch (error) {
      await this.removeImport(id);
      throw error;
    }
  }

  /** Opens a journal after checking all its records. Throws NotFound, or DataDir if it is unreadable. */
  async open(id: string): Promise<OperationFile> {
    await this.get(id);
    try {
      return await OperationFile.open(this.#journalPath(id), { verifies: true });
    } catch (cause) {
      const unreadable = await this.#unreadable(id, cause);
      const stored = await this.#all();
      if (stored.has(id)) stored.set(id, unreadable);
      throw unreadable.error;
    }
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

  async setProgress(id: string, now: RunProgress): Promise<void> {
    const stored = (await this.#all()).get(id);
    if (stored !== undefined && 'now' in stored) stored.now = now;
  }

  async remove(id: string): Promise<void> {
    const stored = await this.#all();
    if (!stored.has(id)) return;
    // The journal is deleted last, so that a crash leaves no data of an unlisted operation.
    await this.removeImport(id);
    // Removing an operation must work on a full disk, too.
    await this.#reserve(id).catch(() => {});
    await rm(this.#journalPath(id), { recursive: true, force: true });
    stored.delete(id);
  }

  /** Deletes completed operations beyond the limits, except those that an unfinished undo needs. */
  async prune(): Promise<void> {
    const all = await this.all();
    const isOpen = ({ begun, now }: StoredOperation) =>
      now.ended !== 'done' && begun.work.kind !== 'edit';
    const needed = new Set(
      all.filter(isOpen).flatMap(({ begun }) => (begun.work.kind === 'undo' ? begun.work.of : [])),
    );
    const old = beyondLimits(all).filter((one) => !isOpen(one) && !needed.has(one.id));
    for (const { id } of old) {
      // An operation that cannot be deleted stays listed, so the next call retries it.
      await this.remove(id).catch((error: unknown) => warnOfLeftover(this.#journalPath(id), error));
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
    const older = names.filter((name) => name.endsWith('.removed') && name !== `${id}.removed`);
    for (const name of older) await cleanUp(join(this.#path, name));
  }

  #all(): Promise<Operations> {
    this.#stored ??= this.#read();
    return this.#stored;
  }

  async #read(): Promise<Operations> {
    const names = await readdir(this.#path).catch(() => []);
    const ids = names.flatMap((name) => /^(b\d{1,9})\.journal$/.exec(name)?.[1] ?? []);
    const stored: Operations = new Map();
    for (const id of ids.sort((a, b) => numberOf(a) - numberOf(b))) {
      try {
        const journal = await OperationFile.open(this.#journalPath(id));
        stored.set(id, { id, begun: journal.begun, now: journal.now });
        await journal.close();
      } catch (cause) {
        stored.set(id, await this.#unreadable(id, cause));
      }
    }
    return stored;
  }

  async #unreadable(id: string, cause: unknown): Promise<UnreadableOperation> {
    const path = this.#journalPath(id);
    const error = failure(
      'DataDir',
      keysMessage('journalUnreadable', { path, cause: errorMessage(cause) }),
      keysMessage('journalUnreadableHint'),
    );
    const modifiedAtMs = Math.round((await lstat(path).catch(() => null))?.mtimeMs ?? Date.now());
    return { id, modifiedAtMs, error };
  }

  #journalPath(id: string): string {
    return join(this.#path, `${id}.journal`);
  }
}

/** Takes the operations newest first. Edits and bulk operations are counted separately. */
function beyondLimits(all: readonly StoredOperation[]): StoredOperation[] {
  let [bulks, edits, bytes] = [0, 0, 0];
  return all.filter(({ begun }) => {
    const edit = editOf(begun.work);
    if (edit === null) return ++bulks > MAX_OPERATIONS_KEPT;
    bytes += edit.bytes;
    return ++edits > MAX_EDITS_KEPT || (edits > 1 && bytes > MAX_EDIT_BYTES_KEPT);
  });
}

/** Returns the number in an id or in the name of an operation's file, and 0 for other names. */
function numberOf(name: string): number {
  return Number(/^b(\d{1,9})(\.|$)/.exec(name)?.[1] ?? 0);
}
