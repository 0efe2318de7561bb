/** Builds one entry of the history, and reads the values of its changes. */

import { startsWith } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import { sharedFolder, sharedPrefix } from '#common/keys/folders.ts';
import {
  type ChangedValues,
  type HistoryEntry,
  type KeyChange,
  MAX_CHANGES_NAMED,
} from '#contract/history/history.ts';
import { historyMessage } from '#messages/history.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../shared/errors.ts';
import { leaseToHex } from '../shared/ids.ts';

/** The revision of an empty store, which has no event. */
export const EMPTY_REVISION = 1;

export function emptyEntry(): HistoryEntry {
  const counts = { created: 0, changed: 0, deleted: 0 };
  return { revision: 0, counts, changes: [], summary: null, atMs: null };
}

export function addChange(
  entry: HistoryEntry,
  { key, kind, revision }: KeyChange,
  maxNamed = MAX_CHANGES_NAMED,
): void {
  entry.revision = revision;
  entry.counts[kind] += 1;
  const others = entry.prefix ?? entry.changes[0]?.key;
  if (others !== undefined && !(entry.prefix && startsWith(key, others))) {
    entry.prefix = sharedPrefix(others, key);
    entry.folder = sharedFolder(others, key);
  }
  if (entry.changes.length < maxNamed) {
    entry.changes.push({ key: new Uint8Array(key), kind, revision });
  }
}

/** Puts the matching change first, because the row names and summarises that one. */
export function markMatch(
  entry: HistoryEntry,
  { key, kind, revision }: KeyChange,
  written: Required<Pick<HistoryEntry, 'valueBytes' | 'version'>>,
): void {
  const index = entry.changes.findIndex((other) => Buffer.compare(other.key, key) === 0);
  entry.changes.splice(index < 0 ? MAX_CHANGES_NAMED - 1 : index, 1);
  entry.changes.unshift({ key: new Uint8Array(key), kind, revision });
  Object.assign(entry, written);
}

/** Throws Compacted if the previous value is unknown. */
export async function readValues(
  etcd: EtcdConnection,
  { key, revision }: Pick<KeyChange, 'key' | 'revision'>,
  signal: AbortSignal,
): Promise<ChangedValues> {
  const read = async (at: number) =>
    (await etcd.range({ key: Buffer.from(key), revision: at }, { signal })).kvs[0] ?? null;
  try {
    const [before, after] = await Promise.all([read(revision - 1), read(revision)]);
    requirePrevious(before, after, revision);
    const formerLease = after === null && leaseToHex(before?.lease ?? 0n);
    return {
      before: before?.value ?? null,
      after: after?.value ?? null,
      ...(formerLease && { formerLease }),
    };
  } catch (error) {
    throw hasCode(error, 'Compacted') ? previousUnknown(revision) : error;
  }
}

/** A missing previous version, as in a damaged store, must not be mistaken for the creation of the key. */
export function requirePrevious(
  before: KeyValue | null,
  after: KeyValue | null,
  revision: number,
): void {
  if (before === null && (after?.createRevision ?? 0) < revision) throw previousUnknown(revision);
}

export function previousUnknown(revision: number): Error {
  const message = historyMessage('previousUnknown', { revision });
  return failure('Compacted', message, historyMessage('previousUnknownHint'));
}
