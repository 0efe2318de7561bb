/** Plans a bulk operation key by key, both for the preview and for the run. */

import { compareBytes, nameOf, successor } from '#base/bytes.ts';
import { lacksSeparator } from '#common/keys/prefix-join.ts';
import { writtenLease } from '#common/leases/written-lease.ts';
import { decide, isWrite } from '#common/plans/verdict.ts';
import type { KeyAccess } from '#common/users/key-access.ts';
import type { BulkAction, BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import type { PlanPreview } from '#contract/keys/plan.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../../shared/errors.ts';
import { hexToLease, leaseToHex } from '../../shared/ids.ts';
import { leaseTimeOf, rejectOverdue } from '../../shared/lease-time.ts';
import type { BulkChange, BulkStep } from '../bulk-change.ts';
import { grantLease } from '../key-edit.ts';
import { KEYS_WITH_LEASES } from '../key-leases.ts';
import { listedRange } from '../key-list.ts';
import { KeyLookup } from '../key-lookup.ts';
import { countAll, isBefore } from '../key-seek.ts';
import { revisionNow } from '../keys.ts';
import { scanPages } from '../paged-scan.ts';
import { UsableLeases } from '../usable-leases.ts';
import { copyChange, destinationOf, type KeptRules, needsStep, planWrite } from './copy-plan.ts';
import { overlapReads } from './overlap-reads.ts';
import { type Decision, PlanTally, type TallyOptions } from './plan-tally.ts';

/** Concurrent reads of individually listed keys. Each value can be as large as a whole request. */
const CONCURRENT_READS = 8;

export type PlanEtcd = Pick<EtcdConnection, 'range' | 'txn' | 'leaseTimeToLive'> &
  Partial<Pick<EtcdConnection, 'mayBe' | 'rangeStream' | 'roundTripMs'>>;

/** A key in the scope and the action planned for it. */
interface PlannedRow extends Decision {
  row: KeyValue;
  /** The destination of a copy or move, otherwise null. */
  target: Buffer | null;
  /** The key that already exists at the destination, if any. */
  present: KeyValue | null;
}

interface PlannedPage {
  keys: PlannedRow[];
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

interface BulkRequest {
  scope: BulkScope;
  action: BulkAction;
  rules?: KeptRules | undefined;
}

/** An operation as it was previewed, and its progress. */
interface CheckedBulk extends BulkRequest {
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
async function* planKeys(
  etcd: PlanEtcd,
  request: BulkRequest,
  options: PlanOptions,
  signal: AbortSignal,
  rest = request.scope,
): AsyncGenerator<PlannedPage, undefined> {
  const planner = new Planner(etcd, request, options);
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
  request: BulkRequest & TallyOptions & { matchedAt?: number | undefined },
  signal: AbortSignal,
): AsyncGenerator<PlanPreview, undefined> {
  const { scope, action, matchedAt = Number.POSITIVE_INFINITY } = request;
  const tally = new PlanTally(request);
  const { totals, role } = tally;
  const unseen = namedKeys(scope);
  const leases = new UsableLeases(etcd, role.keys);
  // Only a copy compares values.
  const options = { revision: 0, keysOnly: action.kind !== 'copy', access: role.keys };
  for await (const page of planKeys(etcd, request, options, signal)) {
    totals.total = totals.scanned + page.remaining;
    totals.revision = Math.min(page.revision, matchedAt);
    const attached = role.keys.isRestricted ? page.keys.filter(takesLeaseAlong) : [];
    await leases.read(attached.map(({ row }) => row.lease));
    for (const { row } of attached) if (!leases.has(row.lease)) role.noteForbiddenLease(row.key);
    for (const planned of page.keys) {
      const { row, target, verdict } = planned;
      totals.scanned += 1;
      if (unseen.size > 0) unseen.delete(nameOf(row.key));
      if (target && 'to' in action && lacksSeparator(action, target)) totals.unjoined ??= target;
      if (isWrite(verdict) && row.modRevision > matchedAt) {
        totals.skipped += 1;
        continue;
      }
      const key = target ?? row.key;
      tally.count(key, planned);
      if (isWrite(verdict) && action.kind === 'move') role.noteWrite(row.key);
      if (row.lease !== 0n) totals.onLease += 1;
      if (isWrite(verdict) || verdict === 'kept')
        tally.list({ key, verdict, source: target ? row.key : undefined });
    }
    // Another lease replaces no value.
    if (action.kind === 'lease') totals.replaces = 0;
    if (page.isLast) totals.missing = unseen.size;
    yield tally.report(page.isLast);
  }
}

/** etcd checks a put against all keys of the lease that it names. */
function takesLeaseAlong({ verdict, lease, present }: PlannedRow): boolean {
  return isWrite(verdict) && Boolean(lease) && lease !== present?.lease;
}

/**
 * Yields the steps of an operation for the runner. It reads the current revision, so compaction does not affect it. A
 * key modified since the preview gets a failing condition, so it is skipped and reported. Keys created since the
 * preview are not part of the operation.
 */
export async function* bulkSteps(
  etcd: PlanEtcd,
  request: CheckedBulk,
  signal: AbortSignal,
  access?: KeyAccess,
): AsyncGenerator<BulkStep, undefined> {
  const { scope, action, revision, after } = request;
  if (action.kind === 'lease' && action.lease !== null) await checkLease(etcd, action.lease);
  const options = { revision: 0, keysOnly: false, mayMix: true, access };
  const rest = after === undefined ? scope : restOf(scope, after);
  for await (const page of planKeys(etcd, request, options, signal, rest)) {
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
  { row, target, present, lease: copyLease = 0n }: PlannedRow,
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
  const written = { key: target as Buffer, value, lease: copyLease };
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
  readonly #rules: KeptRules;
  readonly #covers: (key: Buffer) => boolean;

  constructor(etcd: PlanEtcd, { scope, action, rules = {} }: BulkRequest, options: PlanOptions) {
    this.#rules = rules;
    this.#targets = new KeyLookup(etcd, options);
    this.#action = action;
    this.#covers = scopeTest(scope);
    checkAction(action);
  }

  async plan(
    rows: readonly KeyValue[],
    revision: number,
    signal: AbortSignal,
  ): Promise<PlannedRow[]> {
    const action = this.#action;
    if (action.kind === 'delete') return rows.map((row) => stays(row, 'delete'));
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
      const isTaken = present !== null && this.#covers(target);
      const rules = isTaken ? { ...this.#rules, overwrite: false } : this.#rules;
      const source = { value: row.value, isLeased: row.lease !== 0n };
      const { verdict, lease, needsConsent } =
        action.kind === 'move' ? planMove(row, present, rules) : planWrite(source, present, rules);
      return { row, target, present, verdict, lease, needsConsent };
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
  return (key) => pieces.some((piece) => isIn(key, piece)) || named.has(nameOf(key));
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

/** A moved key is still the same key, so it takes its lease along. Its source is deleted even if the values are equal. */
function planMove(row: KeyValue, present: KeyValue | null, rules: KeptRules): Required<Decision> {
  const facts = { hadLease: false, liveLease: row.lease, currentLease: present?.lease ?? 0n };
  const { lease, needsConsent } = writtenLease(facts);
  const verdict = decide({ write: present ? 'change' : 'add', needsConsent }, rules);
  return { verdict, needsConsent, lease };
}

function stays(row: KeyValue, verdict: PlannedRow['verdict']): PlannedRow {
  return { row, target: null, present: null, verdict };
}
