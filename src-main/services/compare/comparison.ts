/** One open comparison: it scans both sides once, and then serves pages, values and the changes to apply. */

import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { equalBytes, nameOf } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import { type WrittenLease, writtenLease } from '#common/leases/written-lease.ts';
import { allows, decide, isWrite, withholdsLeased } from '#common/plans/verdict.ts';
import { MAX_CHEAP_SUMMARY_BYTES, NO_SUMMARY } from '#common/values/summary-sizes.ts';
import type {
  ApplyCheck,
  CompareEntry,
  CompareFilter,
  ComparePage,
  ComparePreview,
  CompareProgress,
  CompareSelection,
  CompareSide,
  CompareSummary,
  CompareVersion,
  SelectionStep,
  SideName,
  StorePosition,
} from '#contract/compare/compare.ts';
import type { PlannedWrite } from '#contract/keys/plan.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { compareMessage } from '#messages/compare.ts';
import type { PlanEtcd } from '../keys/bulk/bulk-plan.ts';
import { copyChange } from '../keys/bulk/copy-plan.ts';
import { type Decision, PlanTally } from '../keys/bulk/plan-tally.ts';
import type { BulkChange } from '../keys/bulk-change.ts';
import { UsableLeases } from '../keys/usable-leases.ts';
import { failure } from '../shared/errors.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import {
  Differences,
  otherSide,
  type StoredDifference,
  type StoredVersion,
} from './differences.ts';
import { GroupedRows } from './grouped-rows.ts';
import { listIgnorableFields, withoutIgnored } from './ignored-fields.ts';
import { kindOf, locateSides } from './merge.ts';
import { type Extent, locate, type ScanPlan, type ScanSide, scanDifferences } from './scan.ts';

/** A scan of current revisions starts again this many times if a compaction overtakes it. One at a chosen revision fails. */
const MAX_RESTARTS = 2;
/** A preview names this many keys for each kind of write, so that creations cannot hide deletions. */
const SAMPLE_KEYS = 50;

export interface ComparedSide extends CompareSide {
  etcd: PlanEtcd;
  values: ValueDecoder;
  /** The name of the cluster. */
  name: string;
  isSnapshot?: boolean;
}

type Applied = Pick<StreamParsed<'compare.apply'>, 'to' | 'selection' | 'rules'>;

interface PlannedDifference extends Required<Decision> {
  difference: StoredDifference;
  /** What would make the key equal to the other side. */
  write: PlannedWrite;
}

export class Comparison {
  readonly id = randomUUID();
  readonly sides: Record<SideName, ComparedSide>;
  readonly #extent: Extent;
  readonly #closed = new AbortController();
  #result: { differences: Differences; positions: Record<SideName, StorePosition> } | null = null;
  /** The leases that the keys of a snapshot or an earlier revision can get back on the other side, which is current. */
  #liveLeases: UsableLeases | undefined;
  /** The rows for the most recent filter. */
  #listed: { filter: string; rows: Promise<GroupedRows>; controller: AbortController } | null =
    null;

  constructor(sides: Record<SideName, ComparedSide>, extent: Extent) {
    this.sides = sides;
    this.#extent = extent;
  }

  /** Throws Compacted, InvalidArgument for a future revision, and connection errors. */
  async run(
    report: (progress: CompareProgress) => void,
    inherited?: Promise<ReadonlySet<string>>,
  ): Promise<void> {
    const names = await inherited;
    const isCurrent = this.sides.left.revision === 0 && this.sides.right.revision === 0;
    for (let restarts = 0; ; restarts++) {
      try {
        return await this.#scan(report, names);
      } catch (error) {
        if (!hasCode(error, 'Compacted') || !isCurrent || restarts === MAX_RESTARTS) throw error;
      }
    }
  }

  async page(
    filter: CompareFilter,
    page: number,
    earlier: SelectionStep[] = [],
  ): Promise<ComparePage> {
    const grouped = await this.#grouped(filter, earlier);
    const rows: ComparePage['rows'] = [];
    for (const row of await grouped.page(page)) {
      if ('kind' in row) rows.push(row);
      else
        rows.push({
          ...(await this.#entryOf(row)),
          ...(row.isLone && { isLone: true }),
          ...(row.isSelected && { isSelected: true }),
        });
    }
    return { rows, rowCount: grouped.length, keyCount: grouped.keyCount };
  }

  async summaries(indexes: readonly number[]): Promise<CompareSummary[]> {
    const { differences } = this.#finished;
    const summaries: CompareSummary[] = [];
    for (const index of indexes) {
      const difference = await differences.at(index);
      if (difference === undefined) throw comparisonClosed();
      summaries.push(await differences.summaryOf(difference, 'left'));
      await setImmediate();
    }
    return summaries;
  }

  async values(index: number): Promise<Record<SideName, Uint8Array | null>> {
    const { differences } = this.#finished;
    const difference = await differences.at(index);
    if (difference === undefined) throw comparisonClosed();
    const { left, right } = difference;
    return {
      left: left && (await differences.valueOf(left)),
      right: right && (await differences.valueOf(right)),
    };
  }

  async ignorableFields(index: number): Promise<string[]> {
    const { left, right } = await this.values(index);
    const [summary = NO_SUMMARY] = await this.summaries([index]);
    return left && right ? listIgnorableFields([left, right], summary) : [];
  }

  preview(
    selection: CompareSelection,
    limit: number,
    signal: AbortSignal,
  ): Promise<ComparePreview> {
    const either = AbortSignal.any([signal, this.#closed.signal]);
    return this.#finished.differences.preview(selection, limit, either);
  }

  async checkApply(applied: Applied, signal: AbortSignal): Promise<ApplyCheck> {
    const { to, rules = {} } = applied;
    const { differences } = this.#finished;
    const tally = new PlanTally({ rules });
    const offered: ApplyCheck['offered'] = {};
    const samples: Record<PlannedWrite, ApplyCheck['sample']> = { delete: [], change: [], add: [] };
    for await (const planned of this.#plan(applied, signal, tally.totals)) {
      const { difference, write, verdict, needsConsent } = planned;
      const key = differences.keyOf(to, difference.name);
      tally.totals.total += 1;
      offered[write] = (offered[write] ?? 0) + (needsConsent && withholdsLeased(rules) ? 0 : 1);
      tally.count(key, allows(rules, write) ? planned : { verdict: 'kept' });
      if (!isWrite(verdict) || samples[verdict].length === SAMPLE_KEYS) continue;
      samples[verdict].push({ key, verdict, summary: await differences.summaryOf(difference, to) });
    }
    return { ...tally.report(true), sample: Object.values(samples).flat(), offered };
  }

  async selectedNames(selection: CompareSelection): Promise<Set<string>> {
    const names = new Set<string>();
    for await (const block of this.#finished.differences.selected(selection, this.#closed.signal)) {
      for (const { name } of block) names.add(nameOf(name));
    }
    return names;
  }

  /** Returns the revision at which a side was read. Throws FailedPrecondition if its cluster was replaced since. */
  async confirmedRevision(side: SideName): Promise<number> {
    const { etcd, prefix, name } = this.sides[side];
    const then = this.#finished.positions[side];
    const now = await locate(etcd, prefix, this.#closed.signal);
    if (now.etcdId === then.etcdId && now.revision >= then.revision) return then.revision;
    const hint = compareMessage('compareAgain');
    throw failure('FailedPrecondition', compareMessage('replaced', { name }), hint);
  }

  /** Yields the writes that make side `to` equal to the other. Each requires its key to be as it was compared. */
  async *changes(applied: Applied): AsyncGenerator<BulkChange> {
    const { to } = applied;
    const { differences, positions } = this.#finished;
    for await (const { difference, verdict, lease } of this.#plan(applied, this.#closed.signal)) {
      if (!isWrite(verdict)) continue;
      const [source, target] = [difference[otherSide(to)], difference[to]];
      const key = differences.keyOf(to, difference.name);
      const present = target && { ...target, value: await differences.valueOf(target) };
      if (source !== null) {
        const value = await differences.valueOf(source);
        yield copyChange({ key, value, lease }, present, positions[to].revision);
      } else if (present !== null) {
        const { value, lease, modRevision } = present;
        yield { key, expectModRevision: modRevision, put: null, old: { value, lease } };
      }
    }
  }

  /** Yields the keys that applying the selection would delete, as the other side names them. */
  async *deletions({ to, selection }: Applied): AsyncGenerator<Buffer[]> {
    const { differences } = this.#finished;
    for await (const block of differences.selected(selection, this.#closed.signal)) {
      const deleted = block.filter((difference) => kindOf(difference) === to);
      yield deleted.map(({ name }) => differences.keyOf(otherSide(to), name));
    }
  }

  close(): void {
    this.#closed.abort();
    this.#dropListed();
    this.#result?.differences.close().catch(() => {});
    this.#result = null;
  }

  /** Decides each selected difference, except the objects that are marked for deletion, which it counts in `marks`. */
  async *#plan(
    { to, selection, rules = {} }: Applied,
    signal: AbortSignal,
    marks = { terminating: 0, maybeTerminating: 0 },
  ): AsyncGenerator<PlannedDifference> {
    const { differences } = this.#finished;
    const either = AbortSignal.any([signal, this.#closed.signal]);
    for await (const block of differences.selected(selection, either)) {
      for (const difference of block) {
        const [source, target] = [difference[otherSide(to)], difference[to]];
        if (source && rules.skipsTerminating) {
          const mark = differences.markOf(difference, await differences.valueOf(source));
          if (mark === 'unknown') marks.maybeTerminating += 1;
          if (mark === 'marked') marks.terminating += 1;
          if (mark === 'marked') continue;
        }
        const write = source === null ? 'delete' : target === null ? 'add' : 'change';
        const { lease, needsConsent } = this.#leaseOf(source, target?.lease ?? 0n);
        const verdict = decide({ write, needsConsent }, rules);
        yield { difference, write, verdict, lease, needsConsent };
      }
    }
  }

  #leaseOf(source: StoredVersion | null, currentLease: bigint): WrittenLease<bigint> {
    // Deleting a key that has a lease could release another client's lock.
    if (source === null) return { lease: 0n, needsConsent: currentLease !== 0n };
    const formerLease = this.#liveLeases ? source.lease : 0n;
    const liveLease = this.#liveLeases?.has(formerLease) ? formerLease : 0n;
    return writtenLease({ hadLease: source.lease !== 0n, liveLease, formerLease, currentLease });
  }

  /** Returns the side that is a snapshot or an earlier revision, if the other side has the current keys of those names. */
  get #pastSide(): SideName | undefined {
    const { left, right } = this.sides;
    const isPast = ({ isSnapshot, revision }: ComparedSide) => isSnapshot === true || revision > 0;
    if (!equalBytes(left.prefix, right.prefix) || isPast(left) === isPast(right)) return undefined;
    return isPast(left) ? 'left' : 'right';
  }

  /** Both sides are the same keys, so applying one to the other is a revert. */
  get #isHistory(): boolean {
    const { left, right } = this.sides;
    return left.clusterId === right.clusterId && equalBytes(left.prefix, right.prefix);
  }

  get #finished(): { differences: Differences; positions: Record<SideName, StorePosition> } {
    if (this.#result === null) throw comparisonClosed();
    return this.#result;
  }

  async #scan(
    report: (progress: CompareProgress) => void,
    inherited?: ReadonlySet<string>,
  ): Promise<void> {
    const { signal } = this.#closed;
    const { left, right } = this.sides;
    const positions = await locateSides((side) =>
      locate(this.sides[side].etcd, this.sides[side].prefix, signal),
    );
    const { isSameStore } = positions;
    const plan: ScanPlan = {
      left: pinned(left, positions.left),
      right: pinned(right, positions.right),
      ...this.#extent,
      // A single key cannot contain the other side.
      isSameStore: isSameStore && !this.#extent.isKey,
      isHistory: this.#isHistory,
    };
    const revisions = { left: plan.left.revision, right: plan.right.revision };
    const counts = { left: 0, right: 0, changed: 0 };
    let totals = { read: 0, total: 0, same: 0, ignored: 0, excluded: 0 };
    const send = (isDone: boolean) =>
      report({
        id: this.id,
        revisions,
        isSameStore,
        ...totals,
        counts: { ...counts },
        isDone,
      });
    const past = this.#pastSide;
    const leases = past && new UsableLeases(this.sides[otherSide(past)].etcd);
    const differences = await Differences.open(this.sides);
    try {
      const isUnchanged = plan.isHistory && revisions.left === revisions.right;
      const scanned = isUnchanged ? [] : scanDifferences(plan, signal);
      const batches = withoutIgnored(scanned, plan.ignoredFields ?? []);
      for await (const { differences: found, ...soFar } of batches) {
        await differences.add(found, inherited);
        if (past !== undefined) {
          const unleased = found.filter((one) => !one[otherSide(past)]?.lease);
          await leases?.read(unleased.map((one) => one[past]?.lease ?? 0n));
        }
        for (const difference of found) counts[kindOf(difference)] += 1;
        totals = soFar;
        send(false);
      }
      await differences.finish();
      signal.throwIfAborted();
    } catch (error) {
      await differences.close();
      throw error;
    }
    this.#result = { differences, positions };
    this.#liveLeases = leases;
    send(true);
  }

  #grouped(filter: CompareFilter, earlier: SelectionStep[]): Promise<GroupedRows> {
    const { differences } = this.#finished;
    const text = JSON.stringify([filter, earlier]);
    if (this.#listed?.filter === text) return this.#listed.rows;
    this.#dropListed();
    const controller = new AbortController();
    const rows = GroupedRows.from(differences.filtered(filter, controller.signal, earlier));
    this.#listed = { filter: text, rows, controller };
    return rows;
  }

  #dropListed(): void {
    this.#listed?.controller.abort();
    this.#listed?.rows.then((rows) => rows.close()).catch(() => {});
    this.#listed = null;
  }

  async #entryOf(difference: StoredDifference): Promise<CompareEntry> {
    const { differences } = this.#finished;
    const { index, name, left, right } = difference;
    const versions = { left: left && versionOf(left), right: right && versionOf(right) };
    const entry = { kind: kindOf(difference), index, name, ...versions };
    const isCostly = left && right && Math.max(left.size, right.size) > MAX_CHEAP_SUMMARY_BYTES;
    if (isCostly) return { ...entry, summary: NO_SUMMARY, isDeferred: true };
    return { ...entry, summary: await differences.summaryOf(difference, 'left') };
  }
}

export function comparisonClosed(): Error {
  return failure('NotFound', compareMessage('closed'), compareMessage('compareAgain'));
}

function pinned({ etcd, name, prefix, revision }: ComparedSide, now: StorePosition): ScanSide {
  if (revision <= now.revision) {
    return { etcd, name, prefix, revision: revision || now.revision };
  }
  const message = compareMessage('futureRevision', { name, revision, newest: now.revision });
  throw failure('InvalidArgument', message);
}

function versionOf({ modRevision, size, lease }: StoredVersion): CompareVersion {
  return { modRevision, sizeBytes: size, isLeased: lease !== 0n };
}
