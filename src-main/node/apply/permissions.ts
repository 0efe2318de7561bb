import type { DeleteRangeRequest, PutRequest, RequestOp, TxnRequest } from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { ApplyContext } from './context.ts';
import type { InternalRequestBody } from './types.ts';

const ONE_KEY: Buffer = Buffer.alloc(0);

interface PermissionContext extends Pick<ApplyContext, 'access'> {
  readonly leases: Pick<ApplyContext['leases'], 'keys'>;
}

/**
 * Throws NodeError unless the principal may make this request. It runs at apply time, so a request cannot overtake a
 * change of permissions. The order of the checks, and so the error, matches etcd's (server/etcdserver/apply/auth.go).
 */
export function checkPermissions(
  context: PermissionContext,
  principal: Principal | undefined,
  request: InternalRequestBody,
): void {
  const { access } = context;
  switch (request.$case) {
    case 'put':
      checkPut(context, principal, request.value);
      break;
    case 'deleteRange':
      checkDelete(context, principal, request.value);
      break;
    case 'txn':
      checkTxn(context, principal, request.value);
      break;
    case 'leaseGrant':
      access.requireUser(principal);
      break;
    case 'leaseRevoke':
      access.requireUser(principal);
      checkLease(context, principal, request.value.ID);
      break;
    // A login needs no permission: the proposer has verified the password.
    case 'login':
      break;
    default:
      access.requireRoot(principal);
  }
}

function checkPut(
  context: PermissionContext,
  principal: Principal | undefined,
  { key, lease, prevKv }: PutRequest,
): void {
  context.access.requireWrite(principal, key, ONE_KEY);
  checkLease(context, principal, lease);
  if (prevKv) context.access.requireRead(principal, key, ONE_KEY);
}

function checkDelete(
  { access }: PermissionContext,
  principal: Principal | undefined,
  { key, rangeEnd, prevKv }: DeleteRangeRequest,
): void {
  access.requireWrite(principal, key, rangeEnd);
  if (prevKv) access.requireRead(principal, key, rangeEnd);
}

/** Revoking a lease deletes its keys, so revoking it or attaching a key needs write permission on all of them. */
function checkLease(
  { access, leases }: PermissionContext,
  principal: Principal | undefined,
  lease: bigint,
): void {
  if (lease === 0n || access.isRoot(principal)) return;
  for (const key of leases.keys(lease)) access.requireWrite(principal, key, ONE_KEY);
}

/**
 * Checks both branches at every depth, whichever is taken. Otherwise the error could reveal the result of a comparison.
 */
function checkTxn(
  context: PermissionContext,
  principal: Principal | undefined,
  { compare, success, failure }: TxnRequest,
): void {
  for (const { key, rangeEnd } of compare) context.access.requireRead(principal, key, rangeEnd);
  for (const op of success) checkOp(context, principal, op);
  for (const op of failure) checkOp(context, principal, op);
}

function checkOp(
  context: PermissionContext,
  principal: Principal | undefined,
  { request }: RequestOp,
): void {
  switch (request?.$case) {
    case 'requestRange':
      context.access.requireRead(principal, request.value.key, request.value.rangeEnd);
      break;
    case 'requestPut':
      checkPut(context, principal, request.value);
      break;
    case 'requestDeleteRange':
      checkDelete(context, principal, request.value);
      break;
    case 'requestTxn':
      checkTxn(context, principal, request.value);
      break;
  }
}
