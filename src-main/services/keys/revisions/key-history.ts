import type { Clock } from '#base/clock.ts';
import { fallbackOn } from '#base/errors.ts';
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type { KeyDetail, KeyHistoryPage, KeyVersion } from '#contract/keys/rows.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { CallOptions } from '#remote/fail-over.ts';
import { leaseToHex } from '../../shared/ids.ts';
import { KEYS_WITH_LEASES } from '../key-leases.ts';
import { getKey } from '../keys.ts';
import { replayDeletions } from './deletion-search.ts';
import { historyBounds } from './history-bounds.ts';
import type { ReplayOptions } from './replay-guard.ts';

/** Only this many of a key's newest deletions are returned. */
const MAX_DELETIONS = 1_000;
/**
 * Returns the versions of a key, newest first, starting before `before` or at the current revision. Each version costs
 * one small range request at the revision before the previous version; values are loaded later, on display. The walk
 * stops where the key was created, where it is absent, or at the compact revision.
 */
export async function keyHistory(
  etcd: Pick<EtcdConnection, 'range'>,
  input: CallParsed<'keys.history'>,
  options: CallOptions,
): Promise<KeyHistoryPage> {
  const key = Buffer.from(input.key);
  const versions: KeyVersion[] = [];
  let revision = input.before === undefined ? 0 : input.before - 1;
  if (input.before !== undefined && revision < 1) return { versions, end: 'absent', next: null };
  while (versions.length < input.limit) {
    const kv = await versionAt(etcd, key, revision, options);
    if (kv === 'compacted') return { versions, end: 'compacted', next: null };
    if (kv === null) return { versions, end: 'absent', next: null };
    versions.push(toVersion(kv));
    if (kv.version === 1) return { versions, end: 'created', next: null };
    revision = kv.modRevision - 1;
  }
  return { versions, end: 'more', next: versions.at(-1)?.modRevision ?? null };
}

/**
 * Reads a key like `getKey`. A compaction keeps the version that is current at the compact revision, but etcd rejects a
 * read at that version's own revision. Such a version is read at the compact revision instead.
 */
export async function getRetainedKey(
  etcd: Pick<EtcdConnection, 'range' | 'leaseTimeToLive'>,
  input: CallParsed<'keys.get'>,
  options: CallOptions,
): Promise<KeyDetail | null> {
  try {
    return await getKey(etcd, input, options);
  } catch (error) {
    if (!(error instanceof RemoteError) || error.code !== 'Compacted') throw error;
    const { compactedAt } = await historyBounds(etcd, null, options, input.key);
    const oldest = await getKey(etcd, { ...input, revision: compactedAt }, options);
    if (oldest === null || oldest.modRevision > (input.revision ?? 0)) throw error;
    return oldest;
  }
}

async function versionAt(
  etcd: Pick<EtcdConnection, 'range'>,
  key: Buffer,
  revision: number,
  options: CallOptions,
): Promise<KeyValue | null | 'compacted'> {
  const read = etcd.range({ key, revision, ...KEYS_WITH_LEASES }, options);
  return read.then(({ kvs }) => kvs[0] ?? null, fallbackOn('Compacted', 'compacted'));
}

function toVersion(kv: KeyValue): KeyVersion {
  return {
    modRevision: kv.modRevision,
    createRevision: kv.createRevision,
    version: kv.version,
    lease: leaseToHex(kv.lease),
  };
}

/**
 * Returns the revisions at which a key was deleted, newest first, back to the compact revision. Range requests cannot
 * find them, because a key that is absent at one revision may have existed earlier.
 */
export async function keyDeletions(
  etcd: EtcdConnection,
  input: CallParsed<'keys.deletions'>,
  options: ReplayOptions,
  clock?: Clock,
): Promise<CallOutput<'keys.deletions'>> {
  const found = new Set<number>();
  const note = ({ modRevision }: KeyValue) => found.add(modRevision);
  const range = { key: Buffer.from(input.key) };
  const { compactedAt, since, isComplete } = await replayDeletions(
    etcd,
    range,
    note,
    { ...options, mayShorten: input.mayShorten },
    clock,
  );
  const known = [...found].filter((revision) => revision >= since);
  const revisions = known.sort((a, b) => b - a).slice(0, MAX_DELETIONS);
  const isWhole = revisions.length === found.size;
  return { revisions, compactedAt, isComplete: isComplete && isWhole };
}
