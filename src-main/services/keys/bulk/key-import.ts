/** Compares an imported file with the cluster, and turns it into steps for the runner. */

import { nameOf, startsWith } from '#base/bytes.ts';
import { lacksSeparator } from '#common/keys/prefix-join.ts';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { isWrite } from '#common/plans/verdict.ts';
import type { KeyAccess } from '#common/users/key-access.ts';
import { isTooLarge } from '#common/values/summary-sizes.ts';
import type { ValueSummary } from '#contract/history/history.ts';
import type { PlannedKey } from '#contract/keys/plan.ts';
import { type ImportCheck, MAX_IMPORT_CHOICES } from '#contract/keys/transfer.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { BulkStep, Cursor } from '../bulk-change.ts';
import type { FileEntry } from '../files/entry.ts';
import { readStaged, type StagedPage } from '../files/staged-entries.ts';
import { KeyLookup } from '../key-lookup.ts';
import { revisionNow } from '../keys.ts';
import { UsableLeases } from '../usable-leases.ts';
import type { PlanEtcd } from './bulk-plan.ts';
import {
  copyChange,
  type KeptRules,
  needsStep,
  planWrite,
  type WriteContext,
} from './copy-plan.ts';
import { summarizeEntry } from './entry-summary.ts';
import { CommonFolder, deletionSteps, findExtraKeys } from './extra-keys.ts';
import { findMismatch, planMatched } from './file-match.ts';
import type { DeferredChange, StagedKeys } from './import-staging.ts';
import type { ImportWork } from './operation-header.ts';
import { overlapReads } from './overlap-reads.ts';
import { type Decision, PlanTally, type TallyOptions } from './plan-tally.ts';
import { rulesOf } from './work-rules.ts';

/** See `keys.importCheck`. */
export interface ImportRequest extends TallyOptions {
  /** The prefix that was added to the keys of the file. */
  prefix?: Uint8Array | undefined;
  folder?: Uint8Array | undefined;
  likelyFolder?: Uint8Array | undefined;
}

interface Found {
  entry: FileEntry;
  /** The key at the revision that was read, or null if it does not exist. */
  present: KeyValue | null;
}

/** Decides the entries of a file, for the preview and for the run. */
class EntryPlanner {
  readonly #rules: KeptRules;
  readonly #folder: Uint8Array | undefined;
  readonly #live: WriteContext['live'];
  readonly #excepted: ReadonlySet<string>;

  constructor(rules: KeptRules, folder: Uint8Array | undefined, live: WriteContext['live']) {
    this.#rules = rules;
    this.#folder = folder;
    this.#live = live;
    this.#excepted = new Set(rules.except?.map(nameOf));
  }

  isNamed({ key }: FileEntry): boolean {
    return this.#folder === undefined || startsWith(key, this.#folder);
  }

  plan({ entry, present }: Found): Required<Decision> {
    const isExcepted = this.#excepted.size > 0 && this.#excepted.has(nameOf(entry.key));
    const plan = this.#folder && this.#rules.delete ? planMatched : planWrite;
    return plan(entry, present, this.#rules, { live: this.#live, isExcepted });
  }
}

/** Previews an import at the current revision, yielding running totals. Sets the optional fields of `file`. */
export async function* checkImport(
  etcd: PlanEtcd,
  file: StagedKeys,
  request: ImportRequest,
  signal: AbortSignal,
): AsyncGenerator<ImportCheck, undefined> {
  const { rules = {}, prefix = new Uint8Array() } = request;
  const { path, count, faults, faultCount, isNew: _, liveLeases, deferred, ...described } = file;
  const tally = new PlanTally(request);
  const { totals, role } = tally;
  totals.total = count;
  const doubts = { conflicts: 0, withoutRevision: 0 };
  const join = { from: new Uint8Array(), to: prefix };
  const common = new CommonFolder();
  const samples = new Samples(tally);
  const isNew = new Uint8Array(Math.ceil(count / 8));
  file.deferred = samples.deferred;
  const leases = new UsableLeases(etcd, role.keys);
  const planner = new EntryPlanner(rules, request.folder, leases);
  const report = (isDone: boolean): ImportCheck => ({
    ...tally.report(isDone),
    ...doubts,
    file: described,
    read: 1,
    sample: isDone && request.listsAll ? samples.all : samples.first,
    faults,
    faultCount,
  });
  const read = async ({ at, entries }: StagedPage) => {
    const named = entries.filter((entry) => planner.isNamed(entry));
    const readable = named.find(({ key }) => role.keys.canRead(key));
    if (readable) totals.revision ||= await revisionNow(etcd, readable.key, { signal });
    const all = await lookUp(etcd, named, totals.revision, signal, role.keys);
    await leases.read(all.map(({ entry, present }) => (present?.lease ? 0n : (entry.lease ?? 0n))));
    return { at, entries, all };
  };
  const pages = overlapReads(etcd, readStaged(path), read, ({ all }) => rowsOf(all));
  for await (const { at, entries, all } of pages) {
    totals.scanned += entries.length;
    totals.outside += entries.length - all.length;
    let index = 0;
    for (const found of all) {
      const { key, value, modRevision } = found.entry;
      index = entries.indexOf(found.entry, index);
      common.add(key);
      if (lacksSeparator(join, key)) totals.unjoined ??= new Uint8Array(key);
      if (!role.keys.canRead(key)) {
        totals.unreadable += 1;
        role.noteWrite(key);
        continue;
      }
      const decision = planner.plan(found);
      const { verdict } = decision;
      tally.count(key, decision);
      if (verdict === 'add') setBit(isNew, at + index);
      if (!isWrite(verdict) && verdict !== 'kept') continue;
      const isConflict = isUnknown(found);
      if (isConflict) doubts.conflicts += 1;
      if (isConflict && modRevision === 0) doubts.withoutRevision += 1;
      const mark = verdict === 'kept' ? null : deletionMarkOf(value);
      if (mark === 'marked') totals.terminating += 1;
      if (mark === 'unknown') totals.maybeTerminating += 1;
      samples.add(found, { key, verdict, isConflict });
    }
    yield report(false);
  }
  file.isNew = isNew;
  file.liveLeases = leases.all;
  const { likelyFolder } = request;
  const folder = request.folder ?? (likelyFolder && common.widenedTo(likelyFolder));
  const mismatch = folder && (await findMismatch(file, folder));
  const extra =
    folder && !mismatch
      ? await findExtraKeys(etcd, { path, folder, rules }, tally, signal)
      : undefined;
  yield { ...report(true), folder, mismatch, extra };
}

function setBit(bits: Uint8Array, at: number): void {
  bits[at >> 3] = (bits[at >> 3] ?? 0) | (1 << (at & 7));
}

function hasBit(bits: Uint8Array, at: number): boolean {
  return ((bits[at >> 3] ?? 0) & (1 << (at & 7))) !== 0;
}

/** The size of a summary without its text, and the most text that it has. */
const EMPTY_SUMMARY_BYTES = 96;
const MAX_SUMMARY_BYTES = 1024;

/** Collects examples for the preview: conflicts first, then changed keys, then new keys. */
class Samples {
  /** The values of the changed examples. Most rows are never seen, so they are summarised on request. */
  readonly deferred = new Map<string, DeferredChange>();
  readonly #kinds: Record<'conflict' | 'change' | 'add', PlannedKey<ValueSummary>[]> = {
    conflict: [],
    change: [],
    add: [],
  };

  /** With `listsAll`, the keys beyond the examples. */
  readonly #others: PlannedKey<ValueSummary>[] = [];
  readonly #tally: PlanTally;

  constructor(tally: PlanTally) {
    this.#tally = tally;
  }

  add({ entry, present }: Found, planned: PlannedKey): void {
    const { key, value: after, isSecret = false } = entry;
    const before = present?.value ?? null;
    const values = { before, after };
    const summarize = () => summarizeEntry(entry, before);
    const list = this.#kinds[planned.isConflict ? 'conflict' : present ? 'change' : 'add'];
    if (list.length >= MAX_IMPORT_CHOICES) {
      const bytes = key.length + Math.min(MAX_SUMMARY_BYTES, after.length + (before?.length ?? 0));
      if (this.#tally.fits(bytes + EMPTY_SUMMARY_BYTES))
        this.#others.push({ ...planned, summary: summarize() });
    } else if (before === null || isTooLarge(values))
      list.push({ ...planned, summary: summarize() });
    else {
      list.push(planned);
      // Copy the bytes, because a slice would keep the whole response in memory.
      this.deferred.set(nameOf(key), { key, before: Buffer.from(before), after, isSecret });
    }
  }

  get all(): PlannedKey<ValueSummary>[] {
    return [...Object.values(this.#kinds).flat(), ...this.#others];
  }

  get first(): PlannedKey<ValueSummary>[] {
    const { conflict, change, add } = this.#kinds;
    return [...[...conflict, ...change].slice(0, MAX_IMPORT_CHOICES), ...add];
  }
}

/**
 * Yields the remaining steps of an import: first the writes, so that a renamed key is never missing, then the deletions.
 * A key modified since the preview gets a failing condition, so it is skipped and reported. The cursor is the number of
 * entries that are already processed or, after all of them, the last key that was deleted.
 */
export async function* importSteps(
  etcd: PlanEtcd,
  path: string,
  work: ImportWork,
  cursor: Cursor | null,
  signal: AbortSignal,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const { deletion, revision } = work;
  const isDeleting = cursor instanceof Uint8Array;
  if (!isDeleting) yield* writeSteps(etcd, path, work, Number(cursor), signal, access);
  if (deletion === undefined) return;
  const position = isDeleting ? { revision, after: cursor } : { revision };
  const match = { path, folder: deletion.prefix, rules: rulesOf(work) };
  yield* deletionSteps(etcd, match, position, signal);
}

async function* writeSteps(
  etcd: PlanEtcd,
  path: string,
  work: ImportWork,
  done: number,
  signal: AbortSignal,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const { revision, count, isNew = new Uint8Array(), deletion, isConfined } = work;
  const folder = isConfined && deletion?.prefix;
  const planner = new EntryPlanner(rulesOf(work), folder, new Set(work.liveLeases));
  const read = async ({ at, entries }: StagedPage) => {
    // New keys need no second lookup: if one exists now, its condition fails.
    const known = entries.filter((entry, i) => !hasBit(isNew, at + i) && planner.isNamed(entry));
    return {
      at,
      entries,
      present: known.length === 0 ? [] : await lookUp(etcd, known, 0, signal, access),
    };
  };
  const pages = overlapReads(etcd, readStaged(path, done), read, ({ present }) => rowsOf(present));
  for await (const { at, entries, present } of pages) {
    for (const [i, entry] of entries.entries()) {
      if (!planner.isNamed(entry)) continue;
      // A key that the preview has planned as new needs no consent, whichever release made that preview.
      const found =
        entry === present[0]?.entry
          ? (present.shift() as Found)
          : { entry: entry.isLeased ? { ...entry, isLeased: false } : entry, present: null };
      const { verdict, lease } = planner.plan(found);
      if (!needsStep(verdict, found.present, revision)) continue;
      const next = at + i + 1;
      yield {
        changes: [copyChange({ ...entry, lease }, found.present, revision)],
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
