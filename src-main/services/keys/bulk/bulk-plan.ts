/** Plans a bulk operation key by key, both for the preview and for the run. */

import { compareBytes, successor } from '#base/bytes.ts';
import { lacksSeparator } from '#common/keys/prefix-join.ts';
import { type WrittenLease, writtenLease } from '#common/leases/written-lease.ts';
import type { KeyAccess } from '#common/users/key-access.ts';
import type { BulkAction, BulkCheck, BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { MAX_BULK_SAMPLE } from '#contract/keys/bulk-limits.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../../shared/errors.ts';
import { hexToLease, leaseToHex } from '../../shared/ids.ts';
import { leaseTimeOf, rejectOverdue } from '../../shared/lease-time.ts';
import type { RoleCheck } from '../../users/role-check.ts';
import type { BulkChange, BulkStep } from '../bulk-change.ts';
import { grantLease } from '../key-edit.ts';
import { KEYS_WITH_LEASES } from '../key-leases.ts';
import { listedRange } from '../key-list.ts';
import { KeyLookup, nameOf } from '../key-lookup.ts';
import { countAll, isBefore } from '../key-seek.ts';
import { revisionNow } from '../keys.ts';
import { scanPages } from '../paged-scan.ts';
import {
  type CopyVerdict,
  copyChange,
  copyVerdict,
  destinationOf,
  needsStep,
} from './copy-plan.ts';
import { overlapReads } from './overlap-reads.ts';
import { SampleLimit } from './sample-limit.ts';

/** Concurrent reads of individually listed keys. Each value can be as large as a whole request. */
const CONCURRENT_READS = 8;

export type PlanEtcd = Pick<EtcdConnection, 'range' | 'txn' | 'leaseTimeToLive'> &
  Partial<Pick<EtcdConnection, 'mayBe' | 'rangeStream' | 'roundTripMs'>>;

/** A key in the scope and the action planned for it. */
export interface PlannedKey {
  row: KeyValue;
  /** The destination of a copy or move, otherwise null. */
  target: Buffer | null;
  /** The key that already exists at the destination, if any. */
  present: KeyValue | null;
  verdict: CopyVerdict;
}

export interface PlannedPage {
  keys: PlannedKey[];
  revision: number;
  /** Number of keys left in the scope, including this page. */
  remaining: number;
  isLast: boolean;
}

export interface PlanOptions {
  /** 0 means the current revision. */
  revision: number;
  keysOnly: boolean;
  /** Continues at the current revision if the revision of the first page gets compacted. */
  mayMix?: boolean;
  /** See ScanOptions. */
  readsAhead?: boolean;
  /** See KeyLookup. */
  access?: KeyAccess | undefined;
}

/** See `keys.bulkCheck`. */
interface CheckOptions {
  sampleSize?: number | undefined;
  listsAll?: boolean | undefined;
  matchedAt?: number | undefined;
  role: RoleCheck;
}

/** An operation as it was previewed, and its progress. */
export interface CheckedBulk {
  scope: BulkScope;
  action: BulkAction;
  revision: number;
  /** The last key that was processed. Absent before the first one. */
  after?: Buffer;
}

/** A half-open key range. `until` is NO_END for a range that extends to the end of the key space. */
interface Piece {
  from: Buffer;
  until: Buffer;
}

interface RowPage {
  rows: readonly KeyValue[];
  revision: number;
  remaining: number;
  isLast: boolean;
}

/**
 * Plans every key in the scope, or only those in `rest` when resuming. Throws InvalidArgument, Compacted and connection
 * errors.
 */
export async function* planKeys(
  etcd: PlanEtcd,
  scope: BulkScope,
  action: BulkAction,
  options: PlanOptions,
  signal: AbortSignal,
  rest = scope,
): AsyncGenerator<PlannedPage, undefined> {
  const planner = new Planner(etcd, scope, action, options);
  const plan = async ({ rows, revision, remaining, isLast }: RowPage): Promise<PlannedPage> => {
    const keys = await planner.plan(rows, options.mayMix ? 0 : revision, signal);
    return { keys, revision, remaining, isLast };
  };
  const rowsOf = ({ keys }: PlannedPage) => keys.flatMap(({ row, present }) => [row, present]);
  yield* overlapReads(etcd, scopeRows(etcd, rest, options, signal), plan, rowsOf);
}

/** Previews an operation, yielding the running totals after each page. */
export async function* checkBulk(
  etcd: PlanEtcd,
  scope: BulkScope,
  action: BulkAction,
  signal: AbortSignal,
  {
    sampleSize = MAX_BULK_SAMPLE,
    listsAll,
    matchedAt = Number.POSITIVE_INFINITY,
    role,
  }: CheckOptions,
): AsyncGenerator<BulkCheck, undefined> {
  const sample: BulkCheck['sample'] = [];
  const limit = new SampleLimit(sampleSize, listsAll);
  const check = { scanned: 0, changes: 0, replaces: 0, occupied: 0, same: 0, onLease: 0 };
  let leased = 0;
  let outdated = 0;
  let unjoined: Uint8Array | undefined;
  const unseen = namedKeys(scope);
  // Only a copy compares values.
  const options = { revision: 0, keysOnly: action.kind !== 'copy', access: role.keys };
  for await (const page of planKeys(etcd, scope, action, options, signal)) {
    const total = check.scanned + page.remaining;
    for (const { row, target, present, verdict } of page.keys) {
      check.scanned += 1;
      unseen.delete(nameOf(row.key));
      if (target !== null && 'to' in action && lacksSeparator(action, target)) unjoined ??= target;
      if (verdict === 'change' && target !== null) role.noteWrite(target);
      if (verdict === 'change' && action.kind !== 'copy') role.noteWrite(row.key);
      if (verdict === 'change' && row.modRevision > matchedAt) {
        outdated += 1;
        continue;
      }
      if (verdict === 'change') check.changes += 1;
      if (verdict === 'change' && present !== null) check.replaces += 1;
      if (verdict === 'occupied') check.occupied += 1;
      if (verdict === 'same') check.same += 1;
      if (row.lease !== 0n) check.onLease += 1;
      if (
        action.kind === 'copy' &&
        verdict !== 'same' &&
        leaseOf(row, present, action).needsConsent
      )
        leased += 1;
      if (verdict === 'same' || verdict === 'leased') continue;
      const { key } = row;
      if (limit.admits(sample.length, key.length + (target?.length ?? 0))) {
        sample.push({ key: new Uint8Array(key), target, exists: present !== null });
      }
    }
    const { isLast } = page;
    const revision = Math.min(page.revision, matchedAt);
    const listed = isLast ? sample : sample.slice(0, sampleSize);
    const totals: BulkCheck = { ...check, total, revision, sample: listed, isDone: isLast };
    if (leased > 0) totals.leased = leased;
    if (outdated > 0) totals.outdated = outdated;
    if (unjoined !== undefined) totals.unjoined = unjoined;
    if (isLast && unseen.size > 0) totals.missing = unseen.size;
    yield isLast ? { ...totals, ...role.verdict() } : totals;
  }
}

/**
 * Yields the steps of an operation for the runner. It reads the current revision, so compaction does not affect it. A
 * key modified since the preview gets a failing condition, so it is skipped and reported. Keys created since the
 * preview are not part of the operation.
 */
export async function* bulkSteps(
  etcd: PlanEtcd,
  { scope, action, revision, after }: CheckedBulk,
  signal: AbortSignal,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  if (action.kind === 'lease' && action.lease !== null) await checkLease(etcd, action.lease);
  const options = { revision: 0, keysOnly: false, mayMix: true, access };
  const rest = after === undefined ? scope : restOf(scope, after);
  for await (const page of planKeys(etcd, scope, action, options, signal, rest)) {
    for (const [i, planned] of page.keys.entries()) {
      const { row, verdict, present } = planned;
      if (row.createRevision > revision) continue;
      if (!needsStep(verdict, present, revision)) continue;
      const unread = page.remaining - i - 1;
      yield { changes: changesOf(planned, action, revision), cursor: row.key, unread };
    }
  }
}

function changesOf(
  { row, target, present }: PlannedKey,
  action: BulkAction,
  checkedAt: number,
): BulkChange[] {
  const { key, value, lease } = row;
  const expectModRevision = Math.min(row.modRevision, checkedAt);
  const old = { value, lease };
  if (action.kind === 'delete') return [{ key, expectModRevision, put: null, old }];
  if (action.kind === 'lease') {
    const wanted = action.lease === null ? 0n : hexToLease(action.lease);
    const put = { value: null, lease: wanted };
    return [{ key, expectModRevision, put, old: { value: null, lease } }];
  }
  const written = { key: target as Buffer, value, lease: leaseOf(row, present, action).lease };
  const copy = copyChange(written, present, checkedAt);
  // The source key must not change while it is copied.
  return [copy, { key, expectModRevision, put: action.kind === 'move' ? null : 'stays', old }];
}

/** Replaces the TTL of an action with a new lease, so that the journal names the lease and a resume grants no other. */
export async function withGrantedLease(
  etcd: EtcdConnection,
  action: BulkAction,
): Promise<BulkAction> {
  checkAction(action);
  if (action.kind !== 'lease' || action.ttl === undefined) return action;
  return { kind: 'lease', lease: leaseToHex(await grantLease(etcd, action.ttl)) };
}

/**
 * Fails early on a missing lease, because the runner would otherwise skip every key one by one, and on an overdue
 * lease, because its revocation would delete the keys at any moment.
 */
async function checkLease(etcd: PlanEtcd, hex: string): Promise<void> {
  const time = leaseTimeOf(await etcd.leaseTimeToLive(hexToLease(hex), false));
  if (time === null) {
    throw failure('NotFound', keysMessage('leaseMissing', { id: formatLeaseId(hex) }));
  }
  rejectOverdue(hex, time);
}

/** Returns the part of a scope that follows a key, in the order of scopeRows. */
export function restOf(scope: BulkScope, after: Buffer): BulkScope {
  const pieces = piecesOf(scope);
  const keys = scope.kind === 'prefix' ? [] : scope.keys;
  if (!pieces.some((piece) => isIn(after, piece))) {
    return { kind: 'keys', keys: keys.filter((key) => compareBytes(key, after) > 0) };
  }
  const ranges = pieces.flatMap(({ from, until }) => {
    if (!isBefore(after, until)) return [];
    const prefix = compareBytes(from, after) > 0 ? from : successor(after);
    return isBefore(prefix, until) ? [{ prefix, rangeEnd: until }] : [];
  });
  return ranges.length === 0 ? { kind: 'keys', keys } : { kind: 'several', ranges, keys };
}

class Planner {
  readonly #targets: KeyLookup;
  readonly #action: BulkAction;
  readonly #covers: (key: Buffer) => boolean;

  constructor(etcd: PlanEtcd, scope: BulkScope, action: BulkAction, options: PlanOptions) {
    this.#targets = new KeyLookup(etcd, options);
    this.#action = action;
    this.#covers = scopeTest(scope);
    checkAction(action);
  }

  async plan(
    rows: readonly KeyValue[],
    revision: number,
    signal: AbortSignal,
  ): Promise<PlannedKey[]> {
    const action = this.#action;
    if (action.kind === 'delete') return rows.map((row) => stays(row, 'change'));
    if (action.kind === 'lease') {
      const lease = action.lease === null ? 0n : hexToLease(action.lease);
      const isNew = action.ttl !== undefined;
      return rows.map((row) => stays(row, row.lease === lease && !isNew ? 'same' : 'change'));
    }
    const targets = rows.map((row) => destinationOf(row.key, action));
    const found = await this.#targets.find(targets, revision, { signal });
    return rows.map((row, i) => {
      const target = targets[i] as Buffer;
      const present = found[i] ?? null;
      // A destination that is itself in the scope must not be overwritten before it is processed.
      const overwrite = action.replace && !this.#covers(target);
      // A move deletes its source, so it has work to do even if the values are equal.
      const moved = present === null || overwrite ? 'change' : 'occupied';
      const verdict =
        action.kind === 'move'
          ? moved
          : copyVerdict(row.value, present, leaseOf(row, present, action), {
              ...action,
              overwrite,
            });
      return { row, target, present, verdict };
    });
  }
}

/** Returns the ranges of a scope, with one for each individual key. */
export function rangesOf(scope: BulkScope): BulkRange[] {
  if (scope.kind === 'prefix') return [scope];
  const keys = scope.keys.map((key) => ({ prefix: key, rangeEnd: successor(key) }));
  return scope.kind === 'keys' ? keys : [...scope.ranges, ...keys];
}

/** Returns the `nameOf` each key that a scope lists individually. */
export function namedKeys(scope: BulkScope): Set<string> {
  return new Set(scope.kind === 'prefix' ? [] : scope.keys.map(nameOf));
}

/** Returns a test for whether a key is in the scope. */
export function scopeTest(scope: BulkScope): (key: Buffer) => boolean {
  const named = namedKeys(scope);
  const pieces = piecesOf(scope);
  return (key) => named.has(nameOf(key)) || pieces.some((piece) => isIn(key, piece));
}

/** Yields the existing keys of a scope page by page, at one revision. */
export async function* scopeRows(
  etcd: PlanEtcd,
  scope: BulkScope,
  options: PlanOptions,
  signal: AbortSignal,
): AsyncGenerator<RowPage, undefined> {
  if (scope.kind === 'prefix') {
    const { prefix, rangeEnd } = scope;
    const scan = { mayMix: false, withLeases: true, ...options, prefix, rangeEnd };
    yield* scanPages(etcd, scan, signal);
    return;
  }
  if (scope.kind === 'several') {
    yield* severalRows(etcd, scope, options, signal);
    return;
  }
  yield* namedRows(etcd, scope.keys, options, signal);
}

/** Yields the individually listed keys that exist, in key order. */
function namedRows(
  etcd: PlanEtcd,
  listed: readonly Uint8Array[],
  options: PlanOptions,
  signal: AbortSignal,
): AsyncGenerator<RowPage, undefined> {
  let { revision } = options;
  const named = new Map(listed.map((key) => [nameOf(key), Buffer.from(key)]));
  const keys = [...named.values()].sort(compareBytes);
  const read = async (key: Buffer) => {
    const what = options.keysOnly ? KEYS_WITH_LEASES : {};
    const { header, kvs } = await etcd.range({ key, revision, ...what }, { signal });
    return { kvs, revision: header?.revision ?? 0 };
  };
  const readPage = async (at: number): Promise<RowPage> => {
    const some = keys.slice(at, at + CONCURRENT_READS);
    // The first response fixes the revision for all other reads.
    const head = revision === 0 && !options.mayMix ? [await read(some.shift() as Buffer)] : [];
    revision = head[0]?.revision ?? revision;
    const rest = await Promise.all(some.map(read));
    const rows = [...head, ...rest].flatMap(({ kvs }) => kvs);
    const isLast = at + CONCURRENT_READS >= keys.length;
    return { rows, revision, remaining: keys.length - at, isLast };
  };
  async function* pageStarts(): AsyncGenerator<number> {
    for (let at = 0; at < keys.length; at += CONCURRENT_READS) yield at;
  }
  return overlapReads(etcd, pageStarts(), readPage, ({ rows }) => rows);
}

/** Yields each range in turn, then the listed keys outside those ranges. No key appears twice. */
async function* severalRows(
  etcd: PlanEtcd,
  scope: Extract<BulkScope, { kind: 'several' }>,
  options: PlanOptions,
  signal: AbortSignal,
): AsyncGenerator<RowPage, undefined> {
  const pieces = piecesOf(scope);
  const keys = scope.keys.filter((key) => !pieces.some((piece) => isIn(Buffer.from(key), piece)));
  const [{ from }] = pieces as [Piece, ...Piece[]];
  const revision = options.revision || (await revisionNow(etcd, from, { signal }));
  const counts = await countAll(etcd, pieces, revision, { signal });
  let unread = counts.reduce((sum, count) => sum + count, keys.length);
  const parts = pieces.map(({ from, until }): BulkScope => {
    return { kind: 'prefix', prefix: new Uint8Array(from), rangeEnd: new Uint8Array(until) };
  });
  if (keys.length > 0) parts.push({ kind: 'keys', keys });
  for (const [i, part] of parts.entries()) {
    unread -= counts[i] ?? keys.length;
    for await (const page of scopeRows(etcd, part, { ...options, revision }, signal)) {
      const isLast = page.isLast && i === parts.length - 1;
      yield { ...page, remaining: page.remaining + unread, isLast };
    }
  }
}

/** Returns the ranges of a scope in order, with overlapping ranges merged. */
function piecesOf(scope: BulkScope): Piece[] {
  if (scope.kind === 'keys') return [];
  const pieces = (scope.kind === 'several' ? scope.ranges : [scope]).map((range): Piece => {
    const { key, end } = listedRange(range);
    return { from: key, until: end };
  });
  const merged: Piece[] = [];
  for (const piece of pieces.sort((a, b) => compareBytes(a.from, b.from))) {
    const last = merged.at(-1);
    if (last === undefined || !isBefore(piece.from, last.until)) merged.push({ ...piece });
    else if (isBefore(last.until, piece.until)) last.until = piece.until;
  }
  return merged;
}

function isIn(key: Buffer, { from, until }: Piece): boolean {
  return compareBytes(from, key) <= 0 && isBefore(key, until);
}

function checkAction(action: BulkAction): void {
  if (action.kind === 'lease' && action.lease !== null && action.ttl !== undefined)
    throw failure('InvalidArgument', keysMessage('ttlWithLease'));
  if (action.kind !== 'copy' && action.kind !== 'move') return;
  if (Buffer.compare(action.from, action.to) !== 0) return;
  throw failure('InvalidArgument', keysMessage('samePrefix'));
}

/** A moved key is still the same key, so it takes its lease along. A copy is another key. */
function leaseOf(
  { lease }: KeyValue,
  present: KeyValue | null,
  { kind }: BulkAction,
): WrittenLease<bigint> {
  const liveLease = kind === 'move' ? lease : 0n;
  return writtenLease({ hadLease: lease !== 0n, liveLease, currentLease: present?.lease ?? 0n });
}

function stays(row: KeyValue, verdict: PlannedKey['verdict']): PlannedKey {
  return { row, target: null, present: null, verdict };
}
