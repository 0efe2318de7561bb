import { compareBytes, successor } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { replayAllDeletions } from '../history/deletion-replay.ts';
import { nameOf } from '../key-lookup.ts';
import { revisionNow } from '../keys.ts';
import type { OperationFile } from './operation-file.ts';

/** The revisions of an operation, and the range of keys that it deleted. */
interface Deleted {
  revisions: ReadonlySet<number>;
  /** The revision before the operation's first transaction. */
  before: number;
  first: Buffer;
  last: Buffer;
}

/**
 * Finds keys that the operation deleted and that other clients then re-created and deleted again, and maps them to the
 * revision of that deletion. Only the history reveals these keys, so compacted deletions are not found.
 */
export async function deletedSince(
  etcd: EtcdConnection,
  journal: OperationFile,
  signal: AbortSignal,
  clock: Clock,
): Promise<ReadonlyMap<string, number>> {
  const since = new Map<string, number>();
  const own = await deletedBy(journal);
  if (own === null) return since;
  const newest = await revisionNow(etcd, own.first, { signal });
  // No other client has written since the operation started.
  if (newest - own.before === own.revisions.size) return since;
  const range = { key: own.first, rangeEnd: successor(own.last) };
  const onDeletion = ({ key, modRevision }: { key: Buffer; modRevision: number }) => {
    if (!own.revisions.has(modRevision)) since.set(nameOf(key), modRevision);
  };
  const plan = { range, from: own.before + 1, newest, onDeletion, signal, clock };
  await replayAllDeletions(etcd, plan).catch((error: unknown) => {
    // A user who cannot read the whole range between the keys undoes without this check.
    if (!(error instanceof RemoteError) || error.code !== 'PermissionDenied') throw error;
  });
  return since;
}

async function deletedBy(journal: OperationFile): Promise<Deleted | null> {
  const revisions = new Set<number>();
  let first: Buffer | null = null;
  let last: Buffer | null = null;
  for await (const { steps, revision } of journal.done()) {
    revisions.add(revision);
    for (const { key, put } of steps.flatMap(({ changes }) => changes)) {
      if (put !== null) continue;
      if (first === null || compareBytes(key, first) < 0) first = key;
      if (last === null || compareBytes(key, last) > 0) last = key;
    }
  }
  if (first === null || last === null) return null;
  return { revisions, before: Math.min(...revisions) - 1, first, last };
}
