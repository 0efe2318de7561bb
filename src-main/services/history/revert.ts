/** Plans the writes that revert one revision. The plan reads fixed revisions, so the run repeats the preview. */

import { createHash } from 'node:crypto';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import type { RevertCheck } from '#contract/history/history.ts';
import { MAX_BULK_SAMPLE } from '#contract/keys/bulk.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { historyMessage } from '#messages/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { locate } from '../diff/scan.ts';
import { copyChange } from '../keys/bulk/copy-plan.ts';
import { LeaseCheck } from '../keys/bulk/lease-check.ts';
import type { BulkChange } from '../keys/bulk-change.ts';
import { KeyLookup, nameOf } from '../keys/key-lookup.ts';
import { failure } from '../shared/errors.ts';
import { encodeRecord } from '../shared/record-format.ts';
import type { ClusterAccess } from '../users/access.ts';
import { RoleCheck } from '../users/role-check.ts';
import { findChangedKeys } from './changed-keys.ts';
import { isCompacted, previousUnknown, requirePrevious } from './entry.ts';
import type { HistorySource } from './events.ts';
import { listedRanges } from './listed-ranges.ts';
import type { ChangedKey, PreviewedKeys } from './previewed-keys.ts';

/** Limits the values in memory. */
const LOOKUP_KEYS = 128;

type Revert = StreamParsed<'history.revertCheck'> & { checkedAt: number };

/** A key before and after the reverted revision, and at the time of the preview. */
interface Versions extends Record<'before' | 'after' | 'present', KeyValue | null> {
  /** The revision replaced the key's lease, and the previous one can be restored. */
  restoresLease: boolean;
}

export async function* checkRevert(
  source: HistorySource,
  input: StreamParsed<'history.revertCheck'>,
  previewed: PreviewedKeys,
  signal: AbortSignal,
  access?: ClusterAccess,
): AsyncGenerator<RevertCheck> {
  const role = await RoleCheck.begin(access);
  const [{ key: readableKey }] = await listedRanges(source, input.filter);
  const { revision: checkedAt } = await locate(source.etcd, readableKey, signal);
  if (checkedAt < input.revision) throw previousUnknown(input.revision);
  const counts = {
    restores: 0,
    deletes: 0,
    skipped: 0,
    same: 0,
    leased: 0,
    terminating: 0,
    maybeTerminating: 0,
    uncertain: 0,
  };
  const sample: RevertCheck['sample'] = [];
  const hash = createHash('sha256');
  const revert = { ...input, checkedAt };
  const keys = await changedKeys(source, revert, signal);
  let checked = 0;
  const totals = () => ({
    ...counts,
    sample: [...sample],
    checkedAt,
    looked: checked,
    total: keys.length,
  });
  for await (const versions of readVersions(source, revert, keys, signal)) {
    if (checked % LOOKUP_KEYS === 0) yield { ...totals(), isDone: false, digest: '' };
    checked += 1;
    const change = inverseOf(source, versions, revert);
    if (typeof change === 'string') {
      counts[change] += 1;
      continue;
    }
    if (isLeased(versions)) counts.leased += 1;
    if (isLeased(versions) && !input.includesLeased) continue;
    role.noteWrite(change.key);
    if (
      input.skipsTerminating &&
      versions.before &&
      source.values.decrypt(versions.before) === null
    )
      counts.maybeTerminating += 1;
    const isDeleted = change.put === null;
    counts[isDeleted ? 'deletes' : 'restores'] += 1;
    if (sample.length < MAX_BULK_SAMPLE) sample.push({ key: Buffer.from(change.key), isDeleted });
    hash.update(encodeRecord(change));
  }
  const verdict = role.verdict(input.acceptsDenial);
  const digest = hash.digest('hex');
  previewed.keep({ ...revert, digest }, keys);
  yield { ...totals(), isDone: true, digest, ...verdict };
}

/** Yields the previewed changes. It throws at the end if they differ from the preview, so stage them before writing. */
export async function* revertChanges(
  source: HistorySource,
  input: StreamParsed<'history.revert'>,
  previewed: PreviewedKeys,
): AsyncGenerator<BulkChange> {
  const hash = createHash('sha256');
  const keys = previewed.take(input) ?? (await changedKeys(source, input));
  for await (const versions of readVersions(source, input, keys)) {
    const change = inverseOf(source, versions, input);
    if (typeof change === 'string' || (isLeased(versions) && !input.includesLeased)) continue;
    hash.update(encodeRecord(change));
    yield change;
  }
  if (hash.digest('hex') !== input.digest) {
    throw failure('FailedPrecondition', historyMessage('previewOutdated'));
  }
}

/** Values are compared instead of revisions, so that the changes to a key can be reverted one after the other. */
function inverseOf(
  { values }: HistorySource,
  { before, after, present, restoresLease }: Versions,
  { checkedAt, skipsTerminating }: Revert,
): BulkChange | 'same' | 'skipped' | 'terminating' {
  const hasPreviousValue = isSameValue(present, before);
  if (!hasPreviousValue && !isSameValue(present, after)) return 'skipped';
  if (hasPreviousValue && !restoresLease) return 'same';
  if (before !== null) {
    if (skipsTerminating && deletionMarkOf(values.decrypt(before)) === 'marked')
      return 'terminating';
    if (restoresLease) return copyChange(before, present, checkedAt, { keepsLeases: false });
    const { key, value } = before;
    return copyChange({ key, value }, present, checkedAt, { keepsLeases: true });
  }
  // A key that was deleted and created again is not the one that this revision created.
  if (present === null || present.createRevision !== after?.createRevision) return 'skipped';
  const { key, value, lease, modRevision } = present;
  return { key, expectModRevision: modRevision, put: null, old: { value, lease } };
}

function isSameValue(a: KeyValue | null, b: KeyValue | null): boolean {
  return a === null || b === null ? a === b : a.value.equals(b.value);
}

function isLeased({ before, present }: Versions): boolean {
  return Boolean(before?.lease || present?.lease);
}

async function* readVersions(
  source: HistorySource,
  { revision, checkedAt }: Revert,
  keys: readonly ChangedKey[],
  signal?: AbortSignal,
): AsyncGenerator<Versions> {
  const lookup = new KeyLookup(source.etcd, { keysOnly: false });
  const leases = new LeaseCheck(source.etcd);
  for (let first = 0; first < keys.length; first += LOOKUP_KEYS) {
    const changes = keys.slice(first, first + LOOKUP_KEYS);
    const some = changes.map(({ key }) => key);
    const areDeleted = changes.every(({ kind }) => kind === 'deleted');
    const read = (at: number) =>
      lookup.find(some, at, signal ? { signal } : {}).catch((error: unknown) => {
        throw isCompacted(error) ? previousUnknown(revision) : error;
      });
    const [befores, afters, presents] = await Promise.all([
      read(revision - 1),
      areDeleted ? [] : read(revision),
      read(checkedAt),
    ]);
    for (const [i, before] of befores.entries()) {
      const after = afters[i] ?? null;
      requirePrevious(before, after, revision);
      // The caller's keys may come from the history of a cluster that has been replaced since.
      if (after !== null && after.modRevision !== revision) throw previousUnknown(revision);
      const present = presents[i] ?? null;
      const isReplaced =
        before !== null &&
        after !== null &&
        before.lease !== after.lease &&
        present?.lease === after.lease;
      const restoresLease = isReplaced && !(await leases.isExpired(before.lease));
      yield { before, after, present, restoresLease };
    }
  }
}

async function changedKeys(
  source: HistorySource,
  { filter, revision, keys: known }: Revert,
  signal = new AbortController().signal,
): Promise<ChangedKey[]> {
  if (known === undefined) return findChangedKeys(source, filter, revision, signal);
  // A nested transaction can change a key twice.
  return [...new Map(known.map((key) => [nameOf(key), { key }])).values()];
}
