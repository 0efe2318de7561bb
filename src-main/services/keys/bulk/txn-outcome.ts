/**
 * Determines the outcome of a transaction whose response was lost. The current keys often show it. If other clients have
 * changed them since, only the history does: keys that were created and deleted again look as if nothing had happened.
 */

import type { Clock } from '#base/clock.ts';
import { crosses } from '#base/threshold.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { RangeRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { BulkChange, BulkPut } from '../bulk-change.ts';
import { replay } from '../revisions/replay.ts';
import { estimateReplay } from '../revisions/replay-guard.ts';
import type { PendingAttempt } from './pending-writes.ts';

/** Up to this many revisions are read one by one, which is quicker than a replay and works behind any proxy. */
export const MAX_REVISIONS_READ = 128;
/** Instead of an expensive replay, up to this many are read. An outcome that they do not show is unknown. */
export const MAX_REVISIONS_SEARCHED = 500 * MAX_REVISIONS_READ;
/** The replay of one key stops after this time and is reported as incomplete. */
const KEY_REPLAY_TIMEOUT_MS = 15_000;

type Version = Pick<KeyValue, 'createRevision' | 'modRevision'>;

/** Returns the versions that a key had after one revision and up to another, oldest first. A deletion counts as one. */
type GuardedKeyReplay = (
  key: Buffer,
  after: number,
  newest: number,
) => Promise<{ versions: Version[]; isComplete: boolean } | 'read'>;

export interface OutcomeSource extends Pick<EtcdConnection, 'txn'> {
  /** Without it, a longer history counts as unreadable. It returns `read` instead of running an expensive replay. */
  replayKey?: GuardedKeyReplay | undefined;
}

/** `isUnverified` marks an outcome that only the current keys suggest, because the history is unreadable. */
export type TxnOutcome =
  | { kind: 'applied'; revision: number; isUnverified?: true }
  | { kind: 'notApplied'; isUnverified?: true }
  /** The history is unreadable, and sending the transaction again could create keys a second time. */
  | { kind: 'unknown'; checkedAt: number };

/** A change, and the state of its key at one revision. */
interface Found {
  change: BulkChange;
  row: KeyValue | undefined;
}

const NOT_APPLIED = { kind: 'notApplied' } as const;

export function guardedKeyReplay(etcd: EtcdConnection, clock: Clock): GuardedKeyReplay {
  return async (key, after, newest) => {
    const cost = await estimateReplay(etcd, { key, from: after + 1, newest }, {});
    if (cost !== null) return 'read';
    const versions: Version[] = [];
    const end = await replay(etcd, {
      range: { key },
      from: after + 1,
      last: newest,
      accepts: ['quiet', 'late', 'compacted'],
      policy: { stopsIfCut: true },
      timeoutMs: KEY_REPLAY_TIMEOUT_MS,
      clock,
      onEvent: ({ createRevision, modRevision }) => versions.push({ createRevision, modRevision }),
    });
    return { versions, isComplete: end.kind === 'done' };
  };
}

/** Returns whether the conditions of a transaction can hold again after it was applied. */
export function canApplyTwice(changes: readonly BulkChange[]): boolean {
  return changes.every(({ put, expectModRevision }) => put === 'stays' || expectModRevision === 0);
}

/** Writes nothing. If the history is unreadable, the revision of a deletion is an upper bound. */
export async function findOutcome(
  etcd: OutcomeSource,
  { steps, sentAfter }: Pick<PendingAttempt, 'steps' | 'sentAfter'>,
): Promise<TxnOutcome> {
  const changes = steps.flatMap((step) => step.changes).filter(({ put }) => put !== 'stays');
  if (changes.length === 0) return NOT_APPLIED;
  const { found, revision: now } = await readKeys(etcd, changes, 0);
  // The transaction is atomic, so one key that is older than it proves that it was not applied, or was rolled back.
  const isOlder = ({ change, row }: Found): boolean =>
    row !== undefined && row.modRevision <= Math.max(change.expectModRevision, sentAfter ?? 0);
  if (found.some(isOlder)) return NOT_APPLIED;
  const guess = guessRevision(found, now);
  const hasValue = changes.some(({ put }) => isPut(put) && put.value !== null);
  const isIntact = guess !== null && hasValue && hasEffects(found, guess);
  // Journals of releases up to 0.5.0 do not record where to search.
  if (isIntact || sentAfter === undefined) return outcomeAt(guess);
  const revision = await searchHistory(etcd, changes, sentAfter, now).catch(unknownIfUnreadable);
  if (revision !== 'unknown') return outcomeAt(revision);
  const wouldCreate = found.some(({ change, row }) => change.expectModRevision === 0 && !row);
  if (guess === null && wouldCreate) return { kind: 'unknown', checkedAt: now };
  // The likelier outcome counts, because an undo must be able to restore keys that are gone.
  return { ...outcomeAt(guess), isUnverified: true };
}

function outcomeAt(revision: number | null): Exclude<TxnOutcome, { kind: 'unknown' }> {
  return revision === null ? NOT_APPLIED : { kind: 'applied', revision };
}

export function unknownIfUnreadable(error: unknown): 'unknown' {
  const code = error instanceof RemoteError ? error.code : null;
  if (code === 'Compacted' || code === 'PermissionDenied') return 'unknown';
  throw error;
}

/** Returns the revision at which the changes were made, or null. Every candidate is a change of one chosen key. */
async function searchHistory(
  etcd: OutcomeSource,
  changes: readonly BulkChange[],
  after: number,
  now: number,
): Promise<number | null | 'unknown'> {
  const existing = changes.find(({ expectModRevision }) => expectModRevision > 0);
  const { key } = existing ?? (changes[0] as BulkChange);
  const isLong = crosses('bulk: lost write in a long history', now - after > MAX_REVISIONS_READ);
  const history = isLong ? await etcd.replayKey?.(key, after, now) : 'read';
  const upTo = Math.min(now, after + MAX_REVISIONS_SEARCHED);
  const pages =
    history === 'read' ? readVersions(etcd, key, after, upTo) : [history?.versions ?? []];
  const checked = new Set<number>();
  for await (const versions of pages) {
    for (const { createRevision, modRevision } of versions) {
      if (modRevision <= after || checked.has(modRevision)) continue;
      if (!existing && createRevision !== modRevision) continue;
      if (await wasAppliedAt(etcd, changes, modRevision)) return modRevision;
      // The first change of an existing key permanently invalidates the condition.
      if (existing) return null;
      checked.add(modRevision);
    }
  }
  return (history === 'read' ? upTo === now : history?.isComplete) ? null : 'unknown';
}

/** Yields the keys of a range at each revision after `after`, without their values. */
export async function* readEachRevision(
  etcd: OutcomeSource,
  range: Partial<RangeRequest>,
  after: number,
  now: number,
): AsyncGenerator<{ revision: number; rows: KeyValue[] }[]> {
  for (let first = after + 1; first <= now; first += MAX_REVISIONS_READ) {
    const length = Math.min(MAX_REVISIONS_READ, now - first + 1);
    const reads = Array.from({ length }, (_, i) => ({
      ...range,
      revision: first + i,
      keysOnly: true,
    }));
    const { rows } = await readRows(etcd, reads);
    yield reads.map(({ revision }, i) => ({ revision, rows: rows[i] ?? [] }));
  }
}

/** Yields a key's version at each revision after `after`, in pages. A missing key counts as deleted at that revision. */
async function* readVersions(
  etcd: OutcomeSource,
  key: Buffer,
  after: number,
  now: number,
): AsyncGenerator<Version[]> {
  for await (const page of readEachRevision(etcd, { key }, after, now)) {
    yield page.map(({ revision, rows }) => rows[0] ?? { createRevision: 0, modRevision: revision });
  }
}

/** Returns whether the conditions held just before a revision, and that revision has the effects. */
async function wasAppliedAt(
  etcd: OutcomeSource,
  changes: readonly BulkChange[],
  revision: number,
): Promise<boolean> {
  const [{ found: before }, { found: after }] = await Promise.all([
    readKeys(etcd, changes, revision - 1),
    readKeys(etcd, changes, revision),
  ]);
  const held = before.every(
    ({ change, row }) => (row?.modRevision ?? 0) === change.expectModRevision,
  );
  const sample = after.findIndex(({ change }) => isPut(change.put));
  return held && hasEffects(after, revision) && isWritten(after[sample], before[sample]?.row);
}

function hasEffects(found: readonly Found[], revision: number): boolean {
  return found.every(({ change, row }) =>
    change.put === null ? row === undefined : row?.modRevision === revision,
  );
}

/** Reads the keys of changes. Only the first put, the sample, is read with its value and lease. */
async function readKeys(
  etcd: OutcomeSource,
  changes: readonly BulkChange[],
  at: number,
): Promise<{ found: Found[]; revision: number }> {
  const sample = changes.find(({ put }) => isPut(put));
  const { rows, revision } = await readRows(
    etcd,
    changes.map((change) => ({ key: change.key, revision: at, keysOnly: change !== sample })),
  );
  return { found: changes.map((change, i) => ({ change, row: rows[i]?.[0] })), revision };
}

async function readRows(
  etcd: OutcomeSource,
  ranges: readonly Partial<RangeRequest>[],
): Promise<{ rows: KeyValue[][]; revision: number }> {
  const success = ranges.map((range) => ({
    request: { $case: 'requestRange' as const, value: { ...RangeRequest.create(), ...range } },
  }));
  const { responses, header } = await etcd.txn({ success }, {});
  const rows = responses.map(({ response }) =>
    response?.$case === 'responseRange' ? response.value.kvs : [],
  );
  return { rows, revision: header?.revision ?? 0 };
}

/** Infers the revision from the current keys alone. Keys that others have changed have later revisions or are missing. */
function guessRevision(found: readonly Found[], now: number): number | null {
  const puts = found.filter(({ change }) => isPut(change.put));
  if (puts.length === 0) return found.some(({ row }) => row === undefined) ? now : null;
  const revision = Math.min(...puts.flatMap(({ row }) => row?.modRevision ?? []));
  const together = puts.filter(({ row }) => row?.modRevision === revision);
  // A missing new key was either never created or deleted since, so the majority decides.
  const missing = puts.filter(({ change, row }) => change.expectModRevision === 0 && !row);
  if (missing.length >= together.length) return null;
  // A new revision on a single key may come from another client.
  const isOurs = together[0] === puts[0] ? isWritten(puts[0]) : together.length > 1;
  return isOurs ? revision : null;
}

/** Compares a sample with its put. What the put keeps is compared with the row `before` it, if that is known. */
function isWritten(sample: Found | undefined, before?: KeyValue): boolean {
  if (sample === undefined || !isPut(sample.change.put)) return true;
  const { row } = sample;
  const value = sample.change.put.value ?? before?.value;
  const lease = sample.change.put.lease ?? before?.lease;
  return (
    row !== undefined && (value?.equals(row.value) ?? true) && (lease ?? row.lease) === row.lease
  );
}

function isPut(put: BulkChange['put']): put is BulkPut {
  return put !== null && put !== 'stays';
}
