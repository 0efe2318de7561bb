/**
 * Bounds what a replay of the history costs the server.
 *
 * etcd serves a watch from an old revision in rounds, one for every 1,000 revisions that changed a watched key. Each
 * round decodes every version from the watch's position to the current revision, and blocks writes meanwhile. It keeps
 * the versions of the watched keys in memory, even if a filter then drops them, and etcd 3.6 keeps those of all keys.
 * Closing the watch early saves only the later rounds.
 */
import { crosses } from '#base/threshold.ts';
import { MaintenanceService } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { CallOptions } from '#remote/fail-over.ts';

const MIB = 1024 * 1024;
/** etcd's default limit for a request. A revision is larger only if that was raised, or if it deletes many keys. */
export const MAX_REVISION_BYTES = 1.5 * MIB;
/** This many of the newest revisions may always be replayed. It must exceed History's first window. */
export const CHEAP_REVISIONS = 128;
const CHEAP_BYTES = CHEAP_REVISIONS * MAX_REVISION_BYTES;
/** A single round over more revisions blocks writes for about half a second, so it is expensive for any range. */
export const MAX_REVISIONS = 200_000;
/** etcd's peak memory for each byte that it replays. 1 GB of large values has needed 2.2 GiB, and the rest is a margin. */
const MEMORY_PER_BYTE = 3;

export interface ReplayCost {
  revisions: number;
  /** Null if the size of the database is unknown. */
  maxMemoryBytes: number | null;
}

/** Returns null for a cheap replay. */
export function boundCost(revisions: number, databaseBytes: number | null): ReplayCost | null {
  const maxBytes = Math.min(revisions * MAX_REVISION_BYTES, databaseBytes ?? Infinity);
  const isExpensive = maxBytes > CHEAP_BYTES || revisions > MAX_REVISIONS;
  if (!crosses('replay: expensive history', isExpensive)) return null;
  return { revisions, maxMemoryBytes: databaseBytes === null ? null : MEMORY_PER_BYTE * maxBytes };
}

/** Like etcd, kine loads all rows after the start revision. Raftdeck's servers read their history in small batches. */
export async function loadsAllHistory(etcd: EtcdConnection): Promise<boolean> {
  return etcd.isKine || etcd.mayBe('replayLoadsAllHistory');
}

/** The size is null if it is unknown. Some etcd versions report it only to root. */
export function readStoreSize(
  etcd: Pick<EtcdConnection, 'read'>,
  options: CallOptions,
): Promise<{ revision?: number | undefined; databaseBytes: number | null }> {
  return etcd.read(MaintenanceService.status, {}, options).then(
    ({ header, dbSizeInUse, dbSize }) => ({
      revision: header?.revision,
      databaseBytes: dbSizeInUse || dbSize || null,
    }),
    () => ({ databaseBytes: null }),
  );
}
