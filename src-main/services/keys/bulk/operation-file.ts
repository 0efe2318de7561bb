/** Reads and writes the journal of a bulk operation. See journal-format.ts for what is stored. */
import type { LeftKey } from '#contract/keys/operations.ts';
import { RecordFile } from '../../shared/record-file.ts';
import type { BulkStep } from '../bulk-change.ts';
import { type Attempt, NOTHING_DONE, type RunProgress } from './bulk-progress.ts';
import type { BulkJournal } from './bulk-runner.ts';
import {
  fromStoredEntry,
  fromStoredHeader,
  type JournalEntry,
  type StoredEntry,
  toStoredEntry,
  toStoredHeader,
} from './journal-format.ts';
import type { OperationHeader } from './operation-header.ts';

export interface AppliedTxn {
  entry: number;
  steps: readonly BulkStep[];
  revision: number;
}

export class OperationFile implements BulkJournal {
  readonly header: OperationHeader;
  /** The progress at the time the file was opened. */
  progress: RunProgress = NOTHING_DONE;
  /** An attempt that was sent but has no recorded response. */
  inFlight: Attempt | null = null;
  readonly #records: RecordFile<StoredEntry>;

  private constructor(records: RecordFile<StoredEntry>, header: OperationHeader) {
    this.#records = records;
    this.header = header;
  }

  static async create(path: string, header: OperationHeader): Promise<OperationFile> {
    const records = await RecordFile.create<StoredEntry>(path);
    await records.add(toStoredHeader(header));
    return new OperationFile(records, header);
  }

  /**
   * Throws if the file is damaged or has a later version. Only the first and last entries are checked, unless
   * `verifies` is set.
   */
  static async open(path: string, { verifies = false } = {}): Promise<OperationFile> {
    const records = await RecordFile.open<StoredEntry>(path);
    try {
      const header = fromStoredHeader(records.length === 0 ? null : await records.at(0));
      if (verifies) await records.verify();
      const journal = new OperationFile(records, header);
      await journal.#readEnd();
      return journal;
    } catch (error) {
      await records.close();
      throw error;
    }
  }

  recordAttempt(attempt: Attempt): Promise<void> {
    return this.#records.add(toStoredEntry({ kind: 'attempt', attempt }));
  }

  recordOutcome(
    revision: number | null,
    skipped: readonly LeftKey[],
    progress: RunProgress,
  ): Promise<void> {
    return this.#records.add(toStoredEntry({ kind: 'outcome', revision, skipped, progress }));
  }

  recordStop(progress: RunProgress): Promise<void> {
    return this.#records.add(toStoredEntry({ kind: 'stop', progress }));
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
  async *skippedKeys(): AsyncGenerator<readonly LeftKey[]> {
    for (let entry = 1; entry < this.#records.length; entry++) {
      const record = await this.#entryAt(entry);
      if (record.kind === 'outcome' && record.skipped.length > 0) yield record.skipped;
    }
  }

  close(): Promise<void> {
    return this.#records.close();
  }

  async #entryAt(index: number): Promise<JournalEntry> {
    return fromStoredEntry(await this.#records.at(index));
  }

  /** Reads the latest progress, and the last attempt if no outcome follows it. */
  async #readEnd(): Promise<void> {
    let progress: RunProgress | null = null;
    let isSettled = false;
    for (let i = this.#records.length - 1; i > 0 && !(progress !== null && isSettled); i--) {
      const record = await this.#entryAt(i);
      if (record.kind !== 'attempt') progress ??= record.progress;
      else if (!isSettled) this.inFlight = record.attempt;
      if (record.kind !== 'stop') isSettled = true;
    }
    this.progress = progress ?? NOTHING_DONE;
  }
}
