/** Reads and writes the journal of a bulk operation. See journal-format.ts for what is stored. */
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { isDiskFull } from '#base/errors.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import type { SkippedKey } from '#contract/keys/operations.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import { RecordFile } from '../../shared/record-file.ts';
import type { BulkStep, Cursor } from '../bulk-change.ts';
import { NOTHING_DONE, type RunProgress } from './bulk-progress.ts';
import type { BulkJournal } from './bulk-runner.ts';
import {
  fromStoredEntry,
  fromStoredHeader,
  fromStoredPending,
  type JournalEntry,
  type PendingMarker,
  type StoredEntry,
  type StoredPending,
  toStoredEntry,
  toStoredHeader,
  toStoredPending,
} from './journal-format.ts';
import type { OperationHeader } from './operation-header.ts';
import { type AttemptOutcome, countUncertain, type PendingWrites } from './pending-writes.ts';

export interface AppliedTxn {
  entry: number;
  steps: readonly BulkStep[];
  revision: number;
}

/** Returns the path of the file that lists the pending writes of a journal. */
export function pendingPathOf(journalPath: string): string {
  return `${journalPath}.pending`;
}

export class OperationFile implements BulkJournal {
  readonly header: OperationHeader;
  /** The progress at the time the file was opened. It counts all uncertain keys only if it was opened `withPending`. */
  progress: RunProgress = NOTHING_DONE;
  /** The writes that were pending at that time. It is complete only if the file was opened `withPending`. */
  pending: PendingWrites | null = null;
  readonly #records: RecordFile<StoredEntry>;
  readonly #path: string;
  readonly #pendingPath: string;
  /** Opened when it is first written. */
  #pendingFile: RecordFile<StoredPending> | null = null;
  /** Number of attempts in that file that have no outcome in the journal. */
  #listed = 0;
  /** The steps of the last entry, if that is the only pending attempt. */
  #openSteps: readonly BulkStep[] | null = null;

  private constructor(path: string, records: RecordFile<StoredEntry>, header: OperationHeader) {
    this.#path = path;
    this.#pendingPath = pendingPathOf(path);
    this.#records = records;
    this.header = header;
  }

  static async create(path: string, header: OperationHeader): Promise<OperationFile> {
    const records = await RecordFile.create<StoredEntry>(path);
    await explainFullDisk(path, records.add(toStoredHeader(header)));
    return new OperationFile(path, records, header);
  }

  /**
   * Throws if the file is damaged or has a later version. Only the first and last entries are checked, unless
   * `verifies` is set. `withPending` must not be used while the operation is running.
   */
  static async open(
    path: string,
    { verifies = false, withPending = false } = {},
  ): Promise<OperationFile> {
    const records = await RecordFile.open<StoredEntry>(path);
    try {
      const header = fromStoredHeader(records.length === 0 ? null : await records.at(0));
      if (verifies) await records.verify();
      const journal = new OperationFile(path, records, header);
      const hasStopped = await journal.#readEnd();
      if (withPending) await journal.#readPendingFile();
      // A pending file after a stop lists writes without an outcome, which a resumed run may have added.
      if (!hasStopped || existsSync(journal.#pendingPath)) journal.#countPending();
      return journal;
    } catch (error) {
      await records.close();
      throw error;
    }
  }

  async recordPending(pending: PendingWrites): Promise<void> {
    const [attempt, second] = pending.attempts;
    if (this.#listed === 0 && attempt?.mayBeApplied && second === undefined) {
      if (attempt.steps !== this.#openSteps) await this.#add([{ kind: 'attempt', attempt }]);
      this.#openSteps = attempt.steps;
      return;
    }
    this.#pendingFile ??= await (existsSync(this.#pendingPath)
      ? RecordFile.open<StoredPending>(this.#pendingPath)
      : RecordFile.create<StoredPending>(this.#pendingPath));
    if (this.#listed === 0) this.#pendingFile.clear();
    const stored = toStoredPending(pending, this.#records.length);
    await explainFullDisk(this.#path, this.#pendingFile.add(stored));
    this.#listed = pending.attempts.length;
    this.#openSteps = null;
  }

  async recordOutcomes(outcomes: readonly AttemptOutcome[]): Promise<void> {
    const entries = outcomes.flatMap(({ attempt, revision, progress }): JournalEntry[] => [
      ...(attempt.steps === this.#openSteps ? [] : [{ kind: 'attempt', attempt } as const]),
      { kind: 'outcome', revision, skipped: attempt.skipped.keys, progress },
    ]);
    await this.#add(entries);
    this.#listed = Math.max(0, this.#listed - outcomes.length);
    this.#openSteps = null;
  }

  async recordStop(progress: RunProgress): Promise<void> {
    if (this.#listed === 0) {
      await this.#closePendingFile();
      await cleanUp(this.#pendingPath);
    }
    await this.#add([{ kind: 'stop', progress }]);
  }

  /** Yields the transactions that were applied, starting at entry `first`. */
  async *done(first = 1): AsyncGenerator<AppliedTxn> {
    let sent: { entry: number; steps: readonly BulkStep[] } | null = null;
    for (let entry = first; entry < this.#records.length; entry++) {
      const record = await this.#entryAt(entry);
      if (record.kind === 'attempt') sent = { entry, steps: record.attempt.steps };
      if (record.kind !== 'outcome') continue;
      if (sent !== null && record.revision !== null) yield { ...sent, revision: record.revision };
      sent = null;
    }
  }

  /** Returns the last transaction that was applied, or null. */
  async lastDone(): Promise<AppliedTxn | null> {
    for (let entry = this.#records.length - 2; entry > 0; entry--) {
      if ((await this.#entryAt(entry)).kind !== 'attempt') continue;
      for await (const done of this.done(entry)) return done;
    }
    return null;
  }

  /** Yields the skipped keys in journal order. */
  async *skippedKeys(): AsyncGenerator<readonly SkippedKey[]> {
    for (let entry = 1; entry < this.#records.length; entry++) {
      const record = await this.#entryAt(entry);
      if (record.kind === 'outcome' && record.skipped.length > 0) yield record.skipped;
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#records.close(), this.#closePendingFile()]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #closePendingFile(): Promise<void> {
    const file = this.#pendingFile;
    this.#pendingFile = null;
    await file?.close();
  }

  #add(entries: readonly JournalEntry[]): Promise<void> {
    return explainFullDisk(this.#path, this.#records.add(...entries.map(toStoredEntry)));
  }

  async #entryAt(index: number): Promise<JournalEntry | PendingMarker> {
    return fromStoredEntry(await this.#records.at(index));
  }

  /** Reads the latest progress, and the last attempt if no outcome follows it. Returns whether the last entry is a stop. */
  async #readEnd(): Promise<boolean> {
    let hasStopped = false;
    let progress: RunProgress | null = null;
    let isSettled = false;
    for (let i = this.#records.length - 1; i > 0 && !(progress !== null && isSettled); i--) {
      const record = await this.#entryAt(i);
      if (i === this.#records.length - 1) hasStopped = record.kind === 'stop';
      if (record.kind === 'pendingMarker') continue;
      if (record.kind !== 'attempt') progress ??= record.progress;
      else if (!isSettled) {
        const { attempt } = record;
        this.pending = { attempts: [{ ...attempt, mayBeApplied: true }], end: attempt.position };
      }
      if (record.kind !== 'stop') isSettled = true;
    }
    this.progress = progress ?? NOTHING_DONE;
    return hasStopped;
  }

  /** The last recorded progress is older than the writes that were in flight when the app exited. */
  #countPending(): void {
    const uncertain = countUncertain(this.pending);
    // A cancellation leaves nothing uncertain, so the operation has been resumed since.
    const isResumed = uncertain > 0 && this.progress.ended === 'cancelled';
    this.progress = { ...this.progress, uncertain, ended: isResumed ? null : this.progress.ended };
  }

  /** Attempts in the pending file that have no outcome supersede an attempt at the end of the journal. */
  async #readPendingFile(): Promise<void> {
    if (!existsSync(this.#pendingPath)) return;
    const file = await RecordFile.open<StoredPending>(this.#pendingPath);
    const last = file.length === 0 ? Promise.resolve(null) : file.at(file.length - 1);
    const stored = await last.finally(() => file.close());
    if (stored === null) return;
    const { journalLength, attempts: listed, end } = fromStoredPending(stored);
    const concluded = await this.#cursorsWithOutcome(journalLength);
    const attempts = listed.filter(
      ({ position }) => !concluded.some((cursor) => isDeepStrictEqual(cursor, position.cursor)),
    );
    this.#listed = attempts.length;
    if (attempts.length > 0) this.pending = { attempts, end };
  }

  /** Identifies the attempts that have an outcome, from entry `first` on. An attempt keeps its cursor when it shrinks. */
  async #cursorsWithOutcome(first: number): Promise<Cursor[]> {
    const cursors: Cursor[] = [];
    let previous: JournalEntry | PendingMarker | undefined;
    for (let entry = first; entry < this.#records.length; entry++) {
      const record = await this.#entryAt(entry);
      if (record.kind === 'outcome' && previous?.kind === 'attempt') {
        cursors.push(previous.attempt.position.cursor);
      }
      previous = record;
    }
    return cursors;
  }
}

/** Names the journal in the error, because the system's message could also be about a disk of the cluster. */
function explainFullDisk(path: string, write: Promise<void>): Promise<void> {
  return write.catch((error: unknown) => {
    if (!isDiskFull(error)) throw error;
    const hint = keysMessage('journalDiskFullHint');
    throw failure('DataDir', keysMessage('journalDiskFull', { path }), hint);
  });
}
