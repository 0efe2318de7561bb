/** Writes or deletes one key and records its previous state, so that the change can be undone. */
import type { CallOutput, CallParsed } from '#contract/calls.ts';
import { keysMessage } from '#messages/keys.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { untracked } from '#remote/write-tracker.ts';
import { failure, toContractError } from '../shared/errors.ts';
import { hexToLease, leaseToHex } from '../shared/ids.ts';
import type { ClusterAccess } from '../users/access.ts';
import { deleteKeys, putKey } from './keys.ts';

/** A change to one key that has been applied. */
export interface AppliedEdit {
  etcdId: bigint;
  key: Buffer;
  /** Null if the key was created. */
  before: KeyValue | null;
  /** Null if the key was deleted. */
  after: { value: Buffer; lease: bigint } | null;
  revision: number;
}

export interface EditCluster {
  etcd: EtcdConnection;
  /** Lets a save name the keys that the user may not change. */
  access?: ClusterAccess | undefined;
  /** `recordEdit` returns the id of the new operation. */
  bulk: { recordEdit(...edits: [AppliedEdit, ...AppliedEdit[]]): Promise<string> };
}

// Writes get no abort signal, because the outcome of a cancelled write would be unknown.

export function editKey(
  cluster: EditCluster,
  input: CallParsed<'keys.put'>,
): Promise<CallOutput<'keys.put'>> {
  if (input.ttl !== undefined) return editWithNewLease(cluster, input, input.ttl);
  const write = () => putKey(cluster.etcd, input, {});
  if (input.undoable !== true) return write();
  return recorded(cluster, input.key, input.expectModRevision, write, (before) => ({
    value: Buffer.from(input.value),
    lease: input.lease === undefined ? (before?.lease ?? 0n) : hexToLease(input.lease ?? '0'),
  }));
}

/** The grant does not count as a write in the outcome of a failure, because a lease without keys changes no data. */
export async function grantLease(etcd: EtcdConnection, ttl: number): Promise<bigint> {
  const granted = await untracked(() => etcd.leaseGrant({ TTL: ttl, ID: 0n }));
  if (granted.error !== '') throw failure('FailedPrecondition', granted.error);
  return granted.ID;
}

async function editWithNewLease(
  cluster: EditCluster,
  input: CallParsed<'keys.put'>,
  ttl: number,
): Promise<CallOutput<'keys.put'>> {
  if (input.lease !== undefined) throw failure('InvalidArgument', keysMessage('ttlWithLease'));
  const { etcd } = cluster;
  const lease = await grantLease(etcd, ttl);
  try {
    return await editKey(cluster, { ...input, ttl: undefined, lease: leaseToHex(lease) });
  } catch (error) {
    const isRejected =
      error instanceof RemoteError
        ? error.outcome !== 'unknown'
        : toContractError(error).code === 'Conflict';
    // After any other error the key may have been written, and revoking the lease would delete it.
    if (isRejected) await untracked(() => etcd.leaseRevoke(lease)).catch(() => {});
    throw error;
  }
}

export function removeKeys(
  cluster: EditCluster,
  input: CallParsed<'keys.delete'>,
): Promise<CallOutput<'keys.delete'>> {
  const write = () => deleteKeys(cluster.etcd, input, {});
  const [key] = input.keys;
  if (input.undoable !== true || key === undefined) return write();
  return recorded(cluster, key, input.expectModRevision, write, () => null);
}

/** The write compares the mod revision, which proves that the state read before it is the one that it replaced. */
async function recorded<Result extends { revision: number }>(
  { etcd, bulk }: EditCluster,
  name: Uint8Array,
  expected: number | undefined,
  write: () => Promise<Result>,
  stateAfter: (before: KeyValue | null) => AppliedEdit['after'],
): Promise<Result & { undoId?: string }> {
  if (expected === undefined)
    throw failure('InvalidArgument', 'expectModRevision is required with undoable');
  const key = Buffer.from(name);
  const { header, kvs } = await etcd.range({ key });
  const before = kvs[0] ?? null;
  const result = await write();
  const after = stateAfter(before);
  if ((before?.modRevision ?? 0) !== expected || (before ?? after) === null) return result;
  const edit = { etcdId: header?.clusterId ?? 0n, key, before, after, revision: result.revision };
  // The write has succeeded, so a full disk only costs the undo.
  return bulk.recordEdit(edit).then(
    (undoId) => ({ ...result, undoId }),
    () => result,
  );
}
