/**
 * The journal of an operation on many keys: a RecordFile of Entry values. The first entry is `begun`. Each transaction
 * adds `tried` before it is sent and `answered` after its response. Changing these types changes the stored format.
 */
import { z } from 'zod';
import type { BulkAction, BulkScope } from '../../../contract/keys/bulk.ts';
import type { LeftKey } from '../../../contract/keys/operations.ts';
import { RecordFile } from '../../shared/record-file.ts';
import type { BulkStep } from './bulk-change.ts';
import { type Attempt, type BulkJournal, NOTHING_DONE, type Standing } from './bulk-runner.ts';

/** The version of the entries. A journal of another version is reported as unreadable. */
const VERSION = 1;

export type Work =
  | { kind: 'bulk'; scope: BulkScope; action: BulkAction; revision: number }
  | {
      kind: 'import';
      /** Of the file that is kept. */
      format: 'jsonl' | 'yaml';
      overwrite: boolean;
      except: readonly Uint8Array[];
      revision: number;
      /** Entries of the file. */
      count: number;
      /** Those of them that were not there when it was checked, a bit for each. */
      isNew?: Uint8Array | undefined;
    }
  | { kind: 'undo'; of: string; writesPerKey: 1 | 2 };

export interface Begun {
  startedAtMs: number;
  /** What etcd calls the cluster: an address may lead to another one later. */
  etcdId: bigint;
  /** One of its keys, to ask the cluster for: not every user may read others. */
  place: Buffer;
  work: Work;
}

type Entry =
  | ({ kind: 'begun'; version: typeof VERSION } & Begun)
  | { kind: 'tried'; attempt: Attempt }
  | { kind: 'answered'; revision: number | null; left: readonly LeftKey[]; now: Standing }
  /** It ended, or goes on. */
  | { kind: 'stands'; now: Standing };

const keys = z.array(z.instanceof(Uint8Array));
const range = z.object({ prefix: z.instanceof(Uint8Array) });
const scope = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('keys'), keys }),
  range.extend({ kind: z.literal('prefix') }),
  z.object({ kind: z.literal('several'), ranges: z.array(range), keys }),
]);
/** The fields that the list of operations needs. Journals of earlier releases have no checksums to protect them. */
const listedFields = z.object({
  begun: z.object({
    startedAtMs: z.number().min(0).max(8.64e15),
    work: z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('bulk'), scope, action: z.object({ kind: z.string() }) }),
      z.object({ kind: z.literal('import') }),
      z.object({ kind: z.literal('undo'), of: z.string(), writesPerKey: z.number() }),
    ]),
  }),
  now: z.object({ changed: z.number(), total: z.number(), conflictSample: z.array(z.object({})) }),
});

export interface Done {
  entry: number;
  steps: readonly BulkStep[];
  revision: number;
}

export class OperationFile implements BulkJournal {
  readonly begun: Begun;
  /** As it was when the file was opened. */
  readonly now: Standing;
  /** Tried, and cut off before the answer came. */
  readonly doubtful: Attempt | null;
  readonly #records: RecordFile<Entry>;

  private constructor(
    records: RecordFile<Entry>,
    found: { begun: Begun; now: Standing; doubtful: Attempt | null },
  ) {
    this.#records = records;
    this.begun = found.begun;
    this.now = found.now;
    this.doubtful = found.doubtful;
  }

  static async create(path: string, begun: Begun): Promise<OperationFile> {
    const records = await RecordFile.create<Entry>(path);
    await records.add({ kind: 'begun', version: VERSION, ...begun });
    return new OperationFile(records, { begun, now: NOTHING_DONE, doubtful: null });
  }

  /**
   * Throws if the file is damaged or has a later version. Only the first and last entries are checked, unless
   * `verifies` is set.
   */
  static async open(path: string, { verifies = false } = {}): Promise<OperationFile> {
    const records = await RecordFile.open<Entry>(path);
    try {
      const begun = records.length === 0 ? null : await records.at(0);
      if (begun?.kind !== 'begun' || begun.version !== VERSION) {
        throw new Error('the first entry is missing or has an unknown version');
      }
      if (verifies) await records.verify();
      const found = { begun, ...(await lastOf(records)) };
      if (!listedFields.safeParse(found).success) throw new Error('an entry is invalid');
      return new OperationFile(records, found);
    } catch (error) {
      await records.close();
      throw error;
    }
  }

  tried(attempt: Attempt): Promise<void> {
    return this.#records.add({ kind: 'tried', attempt });
  }

  answered(revision: number | null, left: readonly LeftKey[], now: Standing): Promise<void> {
    return this.#records.add({ kind: 'answered', revision, left, now });
  }

  stands(now: Standing): Promise<void> {
    return this.#records.add({ kind: 'stands', now });
  }

  /** What took place, from an entry on. */
  async *done(first = 0): AsyncGenerator<Done> {
    let tried: { entry: number; steps: readonly BulkStep[] } | null = null;
    for (let entry = first; entry < this.#records.length; entry++) {
      const record = await this.#records.at(entry);
      if (record.kind === 'tried') tried = { entry, steps: record.attempt.steps };
      if (record.kind !== 'answered') continue;
      if (tried !== null && record.revision !== null) yield { ...tried, revision: record.revision };
      tried = null;
    }
  }

  /** Returns the last transaction that was applied, or null. */
  async lastDone(): Promise<Done | null> {
    for (let entry = this.#records.length - 2; entry > 0; entry--) {
      if ((await this.#records.at(entry)).kind !== 'tried') continue;
      for await (const done of this.done(entry)) return done;
    }
    return null;
  }

  /** Keys that were left alone, as they were met. */
  async *left(): AsyncGenerator<readonly LeftKey[]> {
    for (let entry = 1; entry < this.#records.length; entry++) {
      const record = await this.#records.at(entry);
      if (record.kind === 'answered' && record.left.length > 0) yield record.left;
    }
  }

  close(): Promise<void> {
    return this.#records.close();
  }
}

/** The newest that is known of it; an attempt that no answer follows is in doubt. */
async function lastOf(
  records: RecordFile<Entry>,
): Promise<{ now: Standing; doubtful: Attempt | null }> {
  let doubtful: Attempt | null = null;
  let now: Standing | null = null;
  let isSettled = false;
  for (let i = records.length - 1; i > 0 && !(now !== null && isSettled); i--) {
    const record = await records.at(i);
    if (record.kind === 'tried' && !isSettled) doubtful = record.attempt;
    if (record.kind === 'answered' || record.kind === 'stands') now ??= record.now;
    if (record.kind !== 'stands') isSettled = true;
  }
  return { now: now ?? NOTHING_DONE, doubtful };
}
