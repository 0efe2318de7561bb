import type {
  LeaseCheckpointRequest,
  LeaseCheckpointResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
} from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import { MAX_LEASE_TTL_SECONDS } from '../lease/lease-table.ts';
import type { ApplyContext } from './context.ts';
import { revokedKeys } from './findings.ts';

/** The proposer has already chosen the ID and raised the TTL to the minimum. */
export function applyLeaseGrant(
  { leases, onCommit }: ApplyContext,
  { ID, TTL }: LeaseGrantRequest,
): LeaseGrantResponse {
  if (ID === 0n) throw nodeError('LeaseNotFound');
  if (TTL > MAX_LEASE_TTL_SECONDS) throw nodeError('LeaseTtlTooLarge');
  if (leases.has(ID)) throw nodeError('LeaseExist');
  const lease = { id: ID, ttl: Math.max(1, TTL), remainingTtl: 0 };
  leases.put(lease);
  onCommit((events) => events.granted({ ...lease }));
  return { header: undefined, ID, TTL: lease.ttl, error: '' };
}

/** Deletes the attached keys in key order, all in one revision. */
export function applyLeaseRevoke(
  { kv, leases, onCommit }: ApplyContext,
  { ID }: LeaseRevokeRequest,
): LeaseRevokeResponse {
  if (!leases.has(ID)) throw nodeError('LeaseNotFound');
  const keys = leases.keys(ID);
  for (const key of keys) {
    const row = kv.currentRow(key);
    if (row === undefined) continue;
    kv.operations.delete++;
    kv.delete(key, row);
  }
  leases.delete(ID);
  onCommit((events) => events.revoked(ID));
  const response = { header: undefined };
  revokedKeys.set(response, keys);
  return response;
}

/** Skips leases that have been revoked meanwhile. */
export function applyLeaseCheckpoint(
  { leases, onCommit }: ApplyContext,
  { checkpoints }: LeaseCheckpointRequest,
): LeaseCheckpointResponse {
  for (const { ID, remainingTTL } of checkpoints) {
    const known = leases.get(ID);
    if (known === undefined) continue;
    const lease = { ...known, remainingTtl: remainingTTL };
    leases.put(lease);
    onCommit((events) => events.checkpointed({ ...lease }));
  }
  return { header: undefined };
}
