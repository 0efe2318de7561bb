/** Compares an imported file with the cluster, and turns it into steps for the runner. */

import { lacksSeparator } from '#common/keys/prefix-join.ts';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { type WrittenLease, writtenLease } from '#common/leases/written-lease.ts';
import type { KeyAccess } from '#common/users/key-access.ts';
import { needsDecoder } from '#common/values/sensitive.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import { isTooLarge, maskedSummaryOf, sizeSummaryOf } from '#common/values/summary-sizes.ts';
import type { ChangedValues, ValueSummary } from '#contract/history/history.ts';
import {
  type ImportCheck,
  type ImportDeletion,
  type ImportSample,
  MAX_IMPORT_CHOICES,
} from '#contract/keys/transfer.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { RoleCheck } from '../../users/role-check.ts';
import type { BulkStep, Cursor } from '../bulk-change.ts';
import type { FileEntry } from '../files/entry.ts';
import { readStaged, type StagedPage } from '../files/staged-entries.ts';
import { KeyLookup, nameOf } from '../key-lookup.ts';
import { revisionNow } from '../keys.ts';
import { UsableLeases } from '../usable-leases.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import { type CopyRules, copyChange, copyVerdict, needsStep } from './copy-plan.ts';
import {
  type CheckedDeletion,
  CommonFolder,
  deletionSteps,
  findExtraKeys,
} from './import-deletion.ts';
import type { DeferredChange, StagedKeys } from './import-staging.ts';
import { overlapReads } from './overlap-reads.ts';
import { SampleLimit } from './sample-limit.ts';

export interface ImportChoice extends CopyRules {
  /** Keys for which `overwrite` is inverted. */
  except: readonly Uint8Array[];
  deletion?: ImportDeletion | undefined;
  /** The revision of the preview. */
  revision: number;
}

/** See `keys.importCheck`. */
export interface CheckedRules extends CopyRules {
  except?: readonly Uint8Array[] | undefined;
  deletion?: CheckedDeletion | undefined;
  listsAll?: boolean | undefined;
  /** The prefix that was added to the keys of the file. */
  prefix?: Uint8Array | undefined;
}

interface ImportWork extends ImportChoice {
  /** Number of entries in the file. */
  count: number;
  /** The number of entries that are already processed or, after all of them, the last key that was deleted. */
  cursor: Cursor | null;
  /** See StagedKeys. */
  isNew?: Uint8Array | undefined;
  liveLeases?: readonly bigint[] | undefined;
}

interface Found {
  entry: FileEntry;
  /** The key at the revision that was read, or null if it does not exist. */
  present: KeyValue | null;
}

/** Previews an import at the current revision, yielding running totals. Sets the optional fields of `file`. */
export async function* checkImport(
  etcd: PlanEtcd,
  file: StagedKeys,
  choice: CheckedRules,
  signal: AbortSignal,
  role: RoleCheck = new RoleCheck(),
): AsyncGenerator<ImportCheck, undefined> {
  let revision = 0;
  const excepted = new Set(choice.except?.map(nameOf));
  const counts = {
    scanned: 0,
    adds: 0,
    changes: 0,
    conflicts: 0,
    withoutRevision: 0,
    same: 0,
    kept: 0,
    unreadable: 0,
    leased: 0,
    terminating: 0,
    maybeTerminating: 0,
  };
  const join = { from: new Uint8Array(), to: choice.prefix ?? new Uint8Array() };
  let unjoined: Uint8Array | undefined;
  const folder = new CommonFolder();
  const samples = new Samples(choice.listsAll);
  const isNew = new Uint8Array(Math.ceil(file.count / 8));
  file.deferred = samples.deferred;
  const leases = new UsableLeases(etcd, role.keys);
  const {
    path: _path,
    isNew: _isNew,
    liveLeases: _liveLeases,
    deferred: _deferred,
    faults,
    faultCount,
    count: total,
    ...described
  } = file;
  const report = (isDone: boolean): ImportCheck => ({
    file: described,
    read: 1,
    ...counts,
    total,
    revision,
    sample: isDone && choice.listsAll ? samples.all : samples.first,
    ...(unjoined && { unjoined }),
    faults,
    faultCount,
    isDone,
  });
  const read = async ({ at, entries }: StagedPage) => {
    const readable = entries.find(({ key }) => role.keys.canRead(key));
    if (readable) revision ||= await revisionNow(etcd, readable.key, { signal });
    const all = await lookUp(etcd, entries, revision, signal, role.keys);
    await leases.read(all.map(({ entry, present }) => (present?.lease ? 0n : (entry.lease ?? 0n))));
    return { at, all };
  };
  const pages = overlapReads(etcd, readStaged(file.path), read, ({ all }) => rowsOf(all));
  for await (const { at, all } of pages) {
    for (const [i, found] of all.entries()) {
      const { key } = found.entry;
      counts.scanned += 1;
      folder.add(key);
      if (lacksSeparator(join, key)) unjoined ??= new Uint8Array(key);
      if (!role.keys.canRead(key)) {
        counts.unreadable += 1;
        role.noteWrite(key);
        continue;
      }
      const written = leaseOf(found, leases);
      const verdict = copyVerdict(found.entry.value, found.present, written, choice);
      if (written.needsConsent && verdict !== 'same') counts.leased += 1;
      if (verdict === 'leased') continue;
      const what = found.present === null ? 'add' : verdict;
      counts[COUNTERS[what]] += 1;
      if (what === 'add') setBit(isNew, at + i);
      const isConflict = (what === 'change' || what === 'occupied') && isUnknown(found);
      if (isConflict) counts.conflicts += 1;
      if (isConflict && found.entry.modRevision === 0) counts.withoutRevision += 1;
      if (what === 'same') continue;
      const isInverted = excepted.size > 0 && excepted.has(nameOf(key));
      if (what === 'add' || (what === 'change') !== isInverted) {
        role.noteWrite(key);
        const mark = deletionMarkOf(found.entry.value);
        if (mark === 'marked') counts.terminating += 1;
        if (mark === 'unknown') counts.maybeTerminating += 1;
      }
      samples.add(found, isConflict ? 'conflict' : what === 'add' ? 'add' : 'change');
    }
    yield report(false);
  }
  file.isNew = isNew;
  file.liveLeases = leases.all;
  const { deletion, listsAll } = choice;
  const prefix = deletion?.prefix ?? folder.prefix;
  const options = deletion && { ...deletion, prefix, revision, listsAll, role };
  const extra = options && (await findExtraKeys(etcd, file, options, signal));
  yield { ...report(true), ...(extra && { extra }), ...role.verdict() };
}

function leaseOf(
  { entry: { isLeased = false, lease = 0n }, present }: Found,
  live: Pick<UsableLeases, 'has'>,
): WrittenLease<bigint> {
  const currentLease = present?.lease ?? 0n;
  const liveLease = lease === currentLease || live.has(lease) ? lease : 0n;
  return writtenLease({ hadLease: isLeased, liveLease, currentLease });
}

function setBit(bits: Uint8Array, at: number): void {
  bits[at >> 3] = (bits[at >> 3] ?? 0) | (1 << (at & 7));
}

function hasBit(bits: Uint8Array, at: number): boolean {
  return ((bits[at >> 3] ?? 0) & (1 << (at & 7))) !== 0;
}

const COUNTERS = { add: 'adds', change: 'changes', same: 'same', occupied: 'kept' } as const;

/** The size of a summary without its text, and the most text that it has. */
const EMPTY_SUMMARY_BYTES = 96;
const MAX_SUMMARY_BYTES = 1024;

/** Collects examples for the preview: conflicts first, then changed keys, then new keys. */
class Samples {
  /** The values of the changed examples. Most rows are never seen, so they are summarised on request. */
  readonly deferred = new Map<string, DeferredChange>();
  readonly #kinds: Record<ImportSample['what'], ImportSample[]> = {
    conflict: [],
    change: [],
    add: [],
  };

  /** With `listsAll`, the keys beyond the examples. */
  readonly #others: ImportSample[] = [];
  readonly #limit: SampleLimit;

  constructor(listsAll?: boolean) {
    this.#limit = new SampleLimit(0, listsAll);
  }

  add({ entry, present }: Found, what: ImportSample['what']): void {
    const { key, value: after, isSecret = false } = entry;
    const before = present?.value ?? null;
    const values = { before, after };
    const summarize = () =>
      isSecret ? maskedSummaryOf(values) : summaryWithoutDecoder(key, values);
    const list = this.#kinds[what];
    if (list.length >= MAX_IMPORT_CHOICES) {
      const bytes = key.length + Math.min(MAX_SUMMARY_BYTES, after.length + (before?.length ?? 0));
      if (this.#limit.admits(this.#others.length, bytes + EMPTY_SUMMARY_BYTES))
        this.#others.push({ key, what, summary: summarize() });
    } else if (before === null || isTooLarge(values))
      list.push({ key, what, summary: summarize() });
    else {
      list.push({ key, what });
      // Copy the bytes, because a slice would keep the whole response in memory.
      this.deferred.set(nameOf(key), { key, before: Buffer.from(before), after, isSecret });
    }
  }

  get all(): ImportSample[] {
    return [...Object.values(this.#kinds).flat(), ...this.#others];
  }

  get first(): ImportSample[] {
    const { conflict, change, add } = this.#kinds;
    return [...[...conflict, ...change].slice(0, MAX_IMPORT_CHOICES), ...add];
  }
}

/** Only a decoder can mask the fields of a Kubernetes Secret, so a changed object gets only its sizes. */
function summaryWithoutDecoder(key: Uint8Array, values: ChangedValues): ValueSummary {
  const { before, after } = values;
  const isObject =
    before !== null && [before, after].some((value) => value && needsDecoder([], { key, value }));
  return isObject && !isTooLarge(values) ? sizeSummaryOf(values) : plainSummaryOf(key, values);
}

/**
 * Yields the remaining steps of an import: first the writes, so that a renamed key is never missing, then the deletions.
 * A key modified since the preview gets a failing condition, so it is skipped and reported.
 */
export async function* importSteps(
  etcd: PlanEtcd,
  path: string,
  work: ImportWork,
  signal: AbortSignal,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const { cursor, deletion, revision } = work;
  const isDeleting = cursor instanceof Uint8Array;
  if (!isDeleting) yield* writeSteps(etcd, path, work, signal, access);
  if (deletion === undefined) return;
  const position = isDeleting ? { revision, after: cursor } : { revision };
  yield* deletionSteps(etcd, path, deletion, position, signal);
}

async function* writeSteps(
  etcd: PlanEtcd,
  path: string,
  { except, revision, count, cursor, isNew = new Uint8Array(), liveLeases, ...choice }: ImportWork,
  signal: AbortSignal,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const others = new Set(except.map(nameOf));
  const live = new Set(liveLeases);
  const done = (cursor as number | null) ?? 0;
  const read = async ({ at, entries }: StagedPage) => {
    // New keys need no second lookup: if one exists now, its condition fails.
    const known = entries.filter((_, i) => !hasBit(isNew, at + i));
    return {
      at,
      entries,
      present: known.length === 0 ? [] : await lookUp(etcd, known, 0, signal, access),
    };
  };
  const pages = overlapReads(etcd, readStaged(path, done), read, ({ present }) => rowsOf(present));
  for await (const { at, entries, present } of pages) {
    for (const [i, entry] of entries.entries()) {
      const found =
        entry === present[0]?.entry ? (present.shift() as Found) : { entry, present: null };
      const overwrite = choice.overwrite !== others.has(nameOf(entry.key));
      const written = leaseOf(found, live);
      const verdict = copyVerdict(entry.value, found.present, written, { ...choice, overwrite });
      if (!needsStep(verdict, found.present, revision)) continue;
      const next = at + i + 1;
      yield {
        changes: [copyChange({ ...entry, lease: written.lease }, found.present, revision)],
        cursor: next,
        unread: count - next,
      };
    }
  }
}

/** Returns whether the key exists at another mod revision than the one that the file was exported from. */
function isUnknown({ entry, present }: Found): boolean {
  return present !== null && present.modRevision !== entry.modRevision;
}

function rowsOf(found: readonly Found[]): (KeyValue | null)[] {
  return found.map(({ present }) => present);
}

/** Pairs each entry with the key's value in the cluster. */
async function lookUp(
  etcd: PlanEtcd,
  entries: readonly FileEntry[],
  revision: number,
  signal: AbortSignal,
  access: KeyAccess | undefined,
): Promise<Found[]> {
  const lookup = new KeyLookup(etcd, { keysOnly: false, access });
  const keys = entries.map(({ key }) => key);
  const found = await lookup.find(keys, revision, { signal });
  return entries.map((entry, i) => ({ entry, present: found[i] ?? null }));
}
