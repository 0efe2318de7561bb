/**
 * The stored form of an operation's journal, and its conversion to and from the types in memory.
 *
 * A journal is a RecordFile of StoredEntry values. The first entry is `begun`. Each transaction adds `tried` and then
 * `answered`, and an operation that stops adds `stands`. A last `tried` without `answered` has an unknown outcome.
 *
 * The journal cannot describe several transactions in flight. Those are listed in a second RecordFile of StoredPending
 * values, of which the last counts, and move to the journal once they have an outcome. That file is deleted when an
 * operation stops with nothing pending.
 *
 * Released versions have written these records, so no Stored type may change, except by gaining an optional field. For
 * the same reason they refer to no other type, and every field is converted by name.
 */
import { z } from 'zod';
import type { BulkAction, BulkScope, BulkSkippedKey } from '#contract/keys/bulk.ts';
import type { SkippedKey } from '#contract/keys/operations.ts';
import type { BulkChange, BulkStep, Cursor } from '../bulk-change.ts';
import type { Attempt, RunProgress, SourcePosition } from './bulk-progress.ts';
import type { EditInfo, OperationHeader, Work } from './operation-header.ts';
import type { PendingWrites } from './pending-writes.ts';

/** A journal of another version is reported as unreadable. */
const VERSION = 1;

export type StoredEntry =
  | {
      kind: 'begun';
      version: typeof VERSION;
      startedAtMs: number;
      etcdId: bigint;
      place: Buffer;
      work: StoredWork;
    }
  | { kind: 'tried'; attempt: StoredAttempt }
  | { kind: 'answered'; revision: number | null; left: StoredSkippedKey[]; now: StoredProgress }
  | { kind: 'stands'; now: StoredProgress | 'pending' };

export interface StoredPending {
  /** The length of the journal when this was written. Later entries hold the outcomes of some of the attempts. */
  entries: number;
  attempts: (StoredAttempt & { mayBeApplied: boolean })[];
  end: StoredPosition;
}

type StoredWork =
  | { kind: 'edit'; revision: number; edit: StoredEdit }
  | { kind: 'bulk'; scope: StoredScope; action: StoredAction; revision: number }
  | {
      kind: 'apply';
      count: number;
      prefix: Uint8Array;
      revision: number;
      source: { name: string; prefix: Uint8Array; revision: number };
      reverts?: number | undefined;
      revertCount?: number | undefined;
    }
  | {
      kind: 'import';
      format: 'jsonl' | 'yaml';
      count: number;
      isNew?: Uint8Array | undefined;
      overwrite: boolean;
      includesLeased?: boolean | undefined;
      liveLeases?: readonly bigint[] | undefined;
      /** These two are from releases up to 0.12.0. */
      keepsLeases?: boolean | undefined;
      isOwnPast?: boolean | undefined;
      except: readonly Uint8Array[];
      revision: number;
      fileName?: string | undefined;
      /** With it, the cursor is a key once all entries are processed. */
      deletion?:
        | {
            prefix: Uint8Array;
            isAll: boolean;
            except: Uint8Array[];
            chosenAt?: number | undefined;
          }
        | undefined;
      isConfined?: true | undefined;
    }
  | {
      kind: 'undo';
      of: string;
      writesPerKey: 1 | 2;
      edit?: StoredEdit | undefined;
      isOfRevert?: true | undefined;
      isRedo?: true | undefined;
      includesLeased?: boolean | undefined;
    };

/** Releases up to 0.12.0 also wrote `restoredAt`, here and for each key. It is now derived from the other journals. */
interface StoredEdit {
  verb: 'create' | 'save' | 'delete';
  bytes: number;
  isReverted: boolean;
  keys?: { key: Buffer }[] | undefined;
  /** Up to 0.12.0: the undo restores keys without their ended lease. */
  dropsLease?: boolean | undefined;
}

interface StoredRange {
  prefix: Uint8Array;
  rangeEnd?: Uint8Array | undefined;
}

type StoredScope =
  | { kind: 'keys'; keys: Uint8Array[] }
  | ({ kind: 'prefix' } & StoredRange)
  | { kind: 'several'; ranges: StoredRange[]; keys: Uint8Array[] };

type StoredAction =
  | { kind: 'delete' }
  | {
      kind: 'copy';
      from: Uint8Array;
      to: Uint8Array;
      replace: boolean;
      includesLeased?: boolean | undefined;
      /** These two are from releases up to 0.12.0. */
      skipLeased?: boolean | undefined;
      keepsLeases?: boolean | undefined;
    }
  | { kind: 'move'; from: Uint8Array; to: Uint8Array; replace: boolean }
  | { kind: 'lease'; lease: string | null };

interface StoredAttempt {
  steps: { changes: StoredChange[]; at: StoredCursor; behind?: number | undefined }[];
  left: { keys: StoredSkippedKey[]; size: number };
  reach: StoredPosition;
  sentAfter?: number;
  isUndecided?: true;
}

/** The file of an applied comparison or revert holds lists of these. */
export interface StoredChange {
  key: Buffer;
  expectModRevision: number;
  put: StoredPut | null | 'stays';
  old: StoredPut | null;
}

interface StoredPut {
  value: Buffer | null;
  lease: bigint | null;
}

type StoredCursor = Buffer | number | { entry: number; step: number };

interface StoredPosition {
  at: StoredCursor;
  behind: number;
  total: number;
}

interface StoredSkippedKey {
  key: Uint8Array;
  why: 'changed' | 'leaseEnded' | 'tooLarge';
  expectModRevision: number;
  modRevision: number;
}

interface StoredProgress {
  at: StoredCursor | null;
  passed: number;
  behind: number;
  total: number;
  error: string | null;
  changed: number;
  conflicts: number;
  conflictSample: StoredSkippedKey[];
  transactions: number;
  revision: number;
  ended: 'done' | 'cancelled' | 'failed' | null;
  uncertain: number;
  leaseEnded: number;
  tooLarge?: number;
  unverified?: number;
  unverifiedSkips?: number;
  mayRestoreDeleted?: true;
  deleted?: number;
}

/** An entry that follows the header. */
export type JournalEntry =
  | { kind: 'attempt'; attempt: Attempt }
  /** The outcome of the preceding attempt. `revision` is null if none of its steps was applied. */
  | {
      kind: 'outcome';
      revision: number | null;
      skipped: readonly SkippedKey[];
      progress: RunProgress;
    }
  | { kind: 'stop'; progress: RunProgress };

/** Releases up to 0.12.0 added this entry while the file of pending writes listed any. It has no effect. */
export interface PendingMarker {
  kind: 'pendingMarker';
}

const keysSchema = z.array(z.instanceof(Uint8Array));
const rangeSchema = z.object({ prefix: z.instanceof(Uint8Array) });
const scopeSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('keys'), keys: keysSchema }),
  rangeSchema.extend({ kind: z.literal('prefix') }),
  z.object({ kind: z.literal('several'), ranges: z.array(rangeSchema), keys: keysSchema }),
]);
/** The fields that the list of operations needs. Journals of earlier releases have no checksums to protect them. */
const headerSchema = z.object({
  startedAtMs: z.number().min(0).max(8.64e15),
  work: z.discriminatedUnion('kind', [
    z.object({
      kind: z.literal('bulk'),
      scope: scopeSchema,
      action: z.object({ kind: z.enum(['delete', 'copy', 'move', 'lease']) }),
    }),
    z.object({ kind: z.literal('import') }),
    z.object({ kind: z.literal('edit'), edit: z.object({ bytes: z.number() }) }),
    z.object({ kind: z.literal('apply'), source: rangeSchema }),
    z.object({ kind: z.literal('undo'), of: z.string(), writesPerKey: z.number() }),
  ]),
});
const progressSchema = z.object({
  changed: z.number(),
  total: z.number(),
  conflictSample: z.array(z.object({})),
});
const INVALID_ENTRY = 'an entry is invalid';

export function toStoredHeader(header: OperationHeader): StoredEntry {
  const { startedAtMs, etcdId, firstKey: place, work } = header;
  return { kind: 'begun', version: VERSION, startedAtMs, etcdId, place, work: copyWork(work) };
}

/** Throws if the entry is not a valid header of this version. */
export function fromStoredHeader(stored: StoredEntry | null): OperationHeader {
  if (stored?.kind !== 'begun' || stored.version !== VERSION) {
    throw new Error('the first entry is missing or has an unknown version');
  }
  if (!headerSchema.safeParse(stored).success) throw new Error(INVALID_ENTRY);
  const { startedAtMs, etcdId, place: firstKey, work } = stored;
  return { startedAtMs, etcdId, firstKey, work: copyWork(work) };
}

export function toStoredEntry(entry: JournalEntry): StoredEntry {
  if (entry.kind === 'attempt') return { kind: 'tried', attempt: toStoredAttempt(entry.attempt) };
  const now = toStoredProgress(entry.progress);
  if (entry.kind === 'stop') return { kind: 'stands', now };
  const left = entry.skipped.map(copySkippedKey);
  return { kind: 'answered', revision: entry.revision, left, now };
}

/** Throws if the entry is invalid. */
export function fromStoredEntry(stored: StoredEntry): JournalEntry | PendingMarker {
  switch (stored.kind) {
    case 'tried':
      return { kind: 'attempt', attempt: fromStoredAttempt(stored.attempt) };
    case 'answered': {
      const { revision, left, now } = stored;
      const skipped = left.map(copySkippedKey);
      return { kind: 'outcome', revision, skipped, progress: fromStoredProgress(now) };
    }
    case 'stands':
      if (stored.now === 'pending') return { kind: 'pendingMarker' };
      return { kind: 'stop', progress: fromStoredProgress(stored.now) };
    default:
      throw new Error(INVALID_ENTRY);
  }
}

export function toStoredPending({ attempts, end }: PendingWrites, entries: number): StoredPending {
  return {
    entries,
    attempts: attempts.map((one) => ({ ...toStoredAttempt(one), mayBeApplied: one.mayBeApplied })),
    end: toStoredPosition(end),
  };
}

export function fromStoredPending(
  stored: StoredPending,
): PendingWrites & { journalLength: number } {
  const { entries, attempts, end } = stored;
  return {
    journalLength: entries,
    attempts: attempts.map((one) => ({
      ...fromStoredAttempt(one),
      mayBeApplied: one.mayBeApplied,
    })),
    end: fromStoredPosition(end),
  };
}

export function toStoredChange(change: BulkChange): StoredChange {
  return copyChange(change);
}

export function fromStoredChange(stored: StoredChange): BulkChange {
  return copyChange(stored);
}

function toStoredAttempt({
  steps,
  skipped,
  position,
  sentAfter,
  isUndecided,
}: Attempt): StoredAttempt {
  return {
    steps: steps.map(({ changes, cursor, unread }) => ({
      changes: changes.map(copyChange),
      at: copyCursor(cursor),
      behind: unread,
    })),
    left: { keys: skipped.keys.map(copySkippedKey), size: skipped.size },
    reach: toStoredPosition(position),
    ...(sentAfter !== undefined && { sentAfter }),
    ...(isUndecided && { isUndecided }),
  };
}

function fromStoredAttempt({ steps, left, reach, sentAfter, isUndecided }: StoredAttempt): Attempt {
  return {
    steps: steps.map(
      ({ changes, at, behind }): BulkStep => ({
        changes: changes.map(copyChange),
        cursor: copyCursor(at),
        unread: behind,
      }),
    ),
    skipped: { keys: left.keys.map(copySkippedKey), size: left.size },
    position: fromStoredPosition(reach),
    ...(sentAfter !== undefined && { sentAfter }),
    ...(isUndecided && { isUndecided }),
  };
}

function toStoredPosition({ cursor, unread, total }: SourcePosition): StoredPosition {
  return { at: copyCursor(cursor), behind: unread, total };
}

function fromStoredPosition({ at, behind, total }: StoredPosition): SourcePosition {
  return { cursor: copyCursor(at), unread: behind, total };
}

function toStoredProgress(progress: RunProgress): StoredProgress {
  return {
    at: progress.cursor === null ? null : copyCursor(progress.cursor),
    passed: progress.processed,
    behind: progress.unread,
    total: progress.total,
    error: progress.error,
    changed: progress.changed,
    conflicts: progress.conflicts,
    conflictSample: progress.conflictSample.map(toStoredConflict),
    transactions: progress.transactions,
    revision: progress.revision,
    ended: progress.ended,
    uncertain: progress.uncertain,
    leaseEnded: progress.leaseEnded,
    ...(progress.tooLarge !== undefined && { tooLarge: progress.tooLarge }),
    ...(progress.unverified !== undefined && { unverified: progress.unverified }),
    ...(progress.unverifiedSkips !== undefined && { unverifiedSkips: progress.unverifiedSkips }),
    ...(progress.mayRestoreDeleted && { mayRestoreDeleted: true }),
    ...(progress.deleted !== undefined && { deleted: progress.deleted }),
  };
}

function fromStoredProgress(stored: StoredProgress): RunProgress {
  if (!progressSchema.safeParse(stored).success) throw new Error(INVALID_ENTRY);
  return {
    cursor: stored.at === null ? null : copyCursor(stored.at),
    processed: stored.passed,
    unread: stored.behind,
    total: stored.total,
    error: stored.error,
    changed: stored.changed,
    conflicts: stored.conflicts,
    conflictSample: stored.conflictSample.map(copySkippedKey),
    transactions: stored.transactions,
    revision: stored.revision,
    ended: stored.ended,
    uncertain: stored.uncertain,
    leaseEnded: stored.leaseEnded,
    ...(stored.tooLarge !== undefined && { tooLarge: stored.tooLarge }),
    ...(stored.unverified !== undefined && { unverified: stored.unverified }),
    ...(stored.unverifiedSkips !== undefined && { unverifiedSkips: stored.unverifiedSkips }),
    ...(stored.mayRestoreDeleted && { mayRestoreDeleted: true }),
    ...(stored.deleted !== undefined && { deleted: stored.deleted }),
  };
}

function toStoredConflict(conflict: BulkSkippedKey): StoredSkippedKey {
  const { key, expectModRevision, modRevision } = conflict;
  return { key, why: 'changed', expectModRevision, modRevision };
}

// The remaining types have the same field names on disk and in memory, so one function converts in both directions. If
// a field is renamed in memory, that function no longer compiles and must be split in two.

function copySkippedKey(skipped: SkippedKey | StoredSkippedKey): SkippedKey & StoredSkippedKey {
  const { key, why, expectModRevision, modRevision } = skipped;
  return { key, why, expectModRevision, modRevision };
}

function copyChange(change: BulkChange | StoredChange): BulkChange & StoredChange {
  const { key, expectModRevision, put, old } = change;
  return {
    key,
    expectModRevision,
    put: put === null || put === 'stays' ? put : { value: put.value, lease: put.lease },
    old: old === null ? null : { value: old.value, lease: old.lease },
  };
}

function copyCursor(cursor: Cursor | StoredCursor): Cursor & StoredCursor {
  if (typeof cursor === 'number' || cursor instanceof Uint8Array) return cursor;
  return { entry: cursor.entry, step: cursor.step };
}

function copyWork(work: Work | StoredWork): Work & StoredWork {
  switch (work.kind) {
    case 'edit':
      return { kind: work.kind, revision: work.revision, edit: copyEdit(work.edit) };
    case 'bulk': {
      const { kind, scope, action, revision } = work;
      return { kind, scope: copyScope(scope), action: copyAction(action), revision };
    }
    case 'apply': {
      const { kind, count, prefix, revision, source: from, reverts, revertCount } = work;
      const source = { name: from.name, prefix: from.prefix, revision: from.revision };
      return { kind, count, prefix, revision, source, reverts, revertCount };
    }
    case 'import': {
      const { kind, format, count, isNew, overwrite, except, revision } = work;
      const { fileName, keepsLeases, isOwnPast, includesLeased, liveLeases, deletion } = work;
      return {
        kind,
        format,
        count,
        isNew,
        overwrite,
        keepsLeases,
        except,
        revision,
        fileName,
        ...(isOwnPast && { isOwnPast }),
        ...(includesLeased && { includesLeased }),
        ...(liveLeases?.length && { liveLeases }),
        ...(deletion && {
          deletion: {
            prefix: deletion.prefix,
            isAll: deletion.isAll,
            except: deletion.except,
            chosenAt: deletion.chosenAt,
          },
        }),
        ...(work.isConfined && { isConfined: true }),
      };
    }
    case 'undo': {
      const { kind, of, writesPerKey, edit, isOfRevert, isRedo } = work;
      const includesLeased =
        work.includesLeased ?? (edit && 'dropsLease' in edit && edit.dropsLease);
      return {
        kind,
        of,
        writesPerKey,
        edit: edit && copyEdit(edit),
        isOfRevert,
        ...(isRedo && { isRedo }),
        ...(includesLeased && { includesLeased }),
      };
    }
  }
}

function copyEdit(edit: EditInfo | StoredEdit): EditInfo & StoredEdit {
  const { verb, bytes, isReverted } = edit;
  const keys = edit.keys?.map(({ key }) => ({ key }));
  return { verb, bytes, isReverted, keys };
}

function copyScope(scope: BulkScope | StoredScope): BulkScope & StoredScope {
  if (scope.kind === 'keys') return { kind: scope.kind, keys: scope.keys };
  if (scope.kind === 'prefix') {
    return { kind: scope.kind, prefix: scope.prefix, rangeEnd: scope.rangeEnd };
  }
  const ranges = scope.ranges.map(({ prefix, rangeEnd }) => ({ prefix, rangeEnd }));
  return { kind: scope.kind, ranges, keys: scope.keys };
}

function copyAction(
  action: Extract<Work | StoredWork, { kind: 'bulk' }>['action'],
): BulkAction & StoredAction {
  if (action.kind === 'delete') return { kind: action.kind };
  if (action.kind === 'lease') return { kind: action.kind, lease: action.lease };
  const { from, to, replace = false } = action;
  if (action.kind === 'move') return { kind: action.kind, from, to, replace };
  const { kind, includesLeased, skipLeased, keepsLeases } = action;
  return {
    kind,
    from,
    to,
    replace,
    skipLeased,
    keepsLeases,
    ...(includesLeased && { includesLeased }),
  };
}
