/**
 * The journal of a bulk operation: a RecordFile of Entry values. The first entry is `begun`. Each transaction adds
 * `tried` before it is sent and `answered` after its response. Changing these types changes the stored format.
 */
import { z } from 'zod';
import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import type { EditVerb, LeftKey } from '#contract/keys/operations.ts';
import { RecordFile } from '../../shared/record-file.ts';
import type { BulkChange, BulkStep } from '../bulk-change.ts';
import type { UndoPlan } from '../edit-undo.ts';
import { type Attempt, type BulkJournal, NOTHING_DONE, type RunProgress } from './bulk-runner.ts';
import type { ApplyWork } from './staged-changes.ts';

/** The version of the entries. A journal of another version is reported as unreadable. */
const VERSION = 1;

/** Describes a change to the key `place`, or to several `keys`. Its undos and redos carry a copy. */
export interface EditInfo extends UndoPlan {
  verb: EditVerb;
  /** The size of the key and of both values. */
  bytes: number;
  /** True for an undo; false for the edit itself and for a redo. */
  isReverted: boolean;
  /** The keys that were saved together. In an undo, each has its own plan. */
  keys?: ({ key: Buffer } & UndoPlan)[];
}

export type Work =
  /** `revision` is the key's mod revision before the edit. */
  | { kind: 'edit'; revision: number; edit: EditInfo }
  | { kind: 'bulk'; scope: BulkScope; action: BulkAction; revision: number }
  | ApplyWork
  | {
      kind: 'import';
      /** The format of the stored copy of the file. */
      format: 'jsonl' | 'yaml';
      overwrite: boolean;
      keepsLeases?: boolean | undefined;
      except: readonly Uint8Array[];
      revision: number;
      fileName?: string | undefined;
      /** Number of entries in the file. */
      count: number;
      /** A bitmap of the entries whose keys did not exist at the time of the preview. */
      isNew?: Uint8Array | undefined;
    }
  | { kind: 'undo'; of: string; writesPerKey: 1 | 2; edit?: EditInfo; isOfRevert?: true };

/** Returns true for the revert of a revision, and for its undos and redos. */
export function isRevert(work: Work): boolean {
  if (work.kind === 'undo') return work.isOfRevert === true;
  return work.kind === 'apply' && work.reverts !== undefined;
}

/** Returns null for bulk operations and their undos. */
export function editOf(work: Work): EditInfo | null {
  return work.kind === 'edit' || work.kind === 'undo' ? (work.edit ?? null) : null;
}

/** Returns the keys of an edit or of its undo, and none for other operations. */
export function editedKeys({ work, place }: OperationHeader): Buffer[] {
  const edit = editOf(work);
  return edit === null ? [] : (edit.keys?.map(({ key }) => key) ?? [place]);
}

/** Applies the plan of an edit's undo to the inverse steps. Those of a bulk operation pass unchanged. */
export async function* adjustUndo(
  steps: AsyncIterable<BulkStep>,
  plan: EditInfo | undefined,
): AsyncGenerator<BulkStep> {
  for await (const step of steps) {
    yield plan ? { ...step, changes: step.changes.map((change) => adjusted(change, plan)) } : step;
  }
}

function adjusted(change: BulkChange, edit: EditInfo): BulkChange {
  const { restoredAt, dropsLease } = edit.keys?.find(({ key }) => change.key.equals(key)) ?? edit;
  let { expectModRevision, put } = change;
  if (change.old !== null) expectModRevision = restoredAt ?? expectModRevision;
  // The later deletion was the user's own undo.
  else if (expectModRevision === restoredAt) expectModRevision = 0;
  if (dropsLease && put !== null && put !== 'stays') put = { ...put, lease: 0n };
  return { ...change, expectModRevision, put };
}

export interface OperationHeader {
  startedAtMs: number;
  /** etcd's cluster ID, because the same address may later belong to another cluster. */
  etcdId: bigint;
  /** A key of the operation, used to probe the cluster. The user may not have permission to read other keys. */
  place: Buffer;
  work: Work;
}

type Entry =
  | ({ kind: 'begun'; version: typeof VERSION } & OperationHeader)
  | { kind: 'tried'; attempt: Attempt }
  | { kind: 'answered'; revision: number | null; left: readonly LeftKey[]; now: RunProgress }
  /** Written when the operation stops. */
  | { kind: 'stands'; now: RunProgress };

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
      z.object({ kind: z.literal('edit'), edit: z.object({ bytes: z.number() }) }),
      z.object({ kind: z.literal('apply'), source: range }),
      z.object({ kind: z.literal('undo'), of: z.string(), writesPerKey: z.number() }),
    ]),
  }),
  now: z.object({ changed: z.number(), total: z.number(), conflictSample: z.array(z.object({})) }),
});

export interface AppliedTxn {
  entry: number;
  steps: readonly BulkStep[];
  revision: number;
}

export class OperationFile implements BulkJournal {
  readonly begun: OperationHeader;
  /** The progress at the time the file was opened. */
  readonly now: RunProgress;
  /** An attempt that was sent but has no recorded response. */
  readonly inFlight: Attempt | null;
  readonly #records: RecordFile<Entry>;

  private constructor(
    records: RecordFile<Entry>,
    found: { begun: OperationHeader; now: RunProgress; inFlight: Attempt | null },
  ) {
    this.#records = records;
    this.begun = found.begun;
    this.now = found.now;
    this.inFlight = found.inFlight;
  }

  static async create(path: string, begun: OperationHeader): Promise<OperationFile> {
    const records = await RecordFile.create<Entry>(path);
    await records.add({ kind: 'begun', version: VERSION, ...begun });
    return new OperationFile(records, { begun, now: NOTHING_DONE, inFlight: null });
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

  answered(revision: number | null, left: readonly LeftKey[], now: RunProgress): Promise<void> {
    return this.#records.add({ kind: 'answered', revision, left, now });
  }

  stands(now: RunProgress): Promise<void> {
    return this.#records.add({ kind: 'stands', now });
  }

  /** Yields the transactions that were applied, starting at entry `first`. */
  async *done(first = 0): AsyncGenerator<AppliedTxn> {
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
  async lastDone(): Promise<AppliedTxn | null> {
    for (let entry = this.#records.length - 2; entry > 0; entry--) {
      if ((await this.#records.at(entry)).kind !== 'tried') continue;
      for await (const done of this.done(entry)) return done;
    }
    return null;
  }

  /** Yields the skipped keys in journal order. */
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

/** Returns the latest progress, and the last attempt if no response follows it. */
async function lastOf(
  records: RecordFile<Entry>,
): Promise<{ now: RunProgress; inFlight: Attempt | null }> {
  let inFlight: Attempt | null = null;
  let now: RunProgress | null = null;
  let isSettled = false;
  for (let i = records.length - 1; i > 0 && !(now !== null && isSettled); i--) {
    const record = await records.at(i);
    if (record.kind === 'tried' && !isSettled) inFlight = record.attempt;
    if (record.kind === 'answered' || record.kind === 'stands') now ??= record.now;
    if (record.kind !== 'stands') isSettled = true;
  }
  return { now: now ?? NOTHING_DONE, inFlight };
}
