import type {
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../proto/etcd/rpc.ts';
import type { Asker } from '../../proto/raftdeck/internal.ts';
import type { ApplyContext } from './context.ts';
import type { InternalRequestBody } from './types.ts';

const ONE_KEY: Buffer = Buffer.alloc(0);

interface Rights extends Pick<ApplyContext, 'access'> {
  readonly leases: Pick<ApplyContext['leases'], 'keys'>;
}

/**
 * Throws NodeError unless the principal may make this request. It runs at apply time, so a request cannot overtake a
 * change of permissions. The order of the checks, and so the error, matches etcd's (server/etcdserver/apply/auth.go).
 */
export function checkRights(
  rights: Rights,
  asker: Asker | undefined,
  request: InternalRequestBody,
): void {
  const { access } = rights;
  switch (request.$case) {
    case 'put':
      checkPut(rights, asker, request.value);
      break;
    case 'deleteRange':
      checkDelete(rights, asker, request.value);
      break;
    case 'txn':
      checkTxn(rights, asker, request.value);
      break;
    case 'leaseGrant':
      access.requireUser(asker);
      break;
    case 'leaseRevoke':
      access.requireUser(asker);
      checkLease(rights, asker, request.value.ID);
      break;
    // A login needs no permission: the proposer has verified the password.
    case 'login':
      break;
    default:
      access.requireRoot(asker);
  }
}

function checkPut(
  rights: Rights,
  asker: Asker | undefined,
  { key, lease, prevKv }: PutRequest,
): void {
  rights.access.requireWrite(asker, key, ONE_KEY);
  checkLease(rights, asker, lease);
  if (prevKv) rights.access.requireRead(asker, key, ONE_KEY);
}

function checkDelete(
  { access }: Rights,
  asker: Asker | undefined,
  { key, rangeEnd, prevKv }: DeleteRangeRequest,
): void {
  access.requireWrite(asker, key, rangeEnd);
  if (prevKv) access.requireRead(asker, key, rangeEnd);
}

/** Revoking a lease deletes its keys, so revoking it or attaching a key needs write permission on all of them. */
function checkLease({ access, leases }: Rights, asker: Asker | undefined, lease: bigint): void {
  if (lease === 0n || access.isRoot(asker)) return;
  for (const key of leases.keys(lease)) access.requireWrite(asker, key, ONE_KEY);
}

/**
 * Checks both branches at every depth, whichever is taken. Otherwise the error could reveal the result of a comparison.
 */
function checkTxn(
  rights: Rights,
  asker: Asker | undefined,
  { compare, success, failure }: TxnRequest,
): void {
  for (const { key, rangeEnd } of compare) rights.access.requireRead(asker, key, rangeEnd);
  for (const op of success) checkOp(rights, asker, op);
  for (const op of failure) checkOp(rights, asker, op);
}

function checkOp(rights: Rights, asker: Asker | undefined, { request }: RequestOp): void {
  switch (request?.$case) {
    case 'requestRange':
      rights.access.requireRead(asker, request.value.key, request.value.rangeEnd);
      break;
    case 'requestPut':
      checkPut(rights, asker, request.value);
      break;
    case 'requestDeleteRange':
      checkDelete(rights, asker, request.value);
      break;
    case 'requestTxn':
      checkTxn(rights, asker, request.value);
      break;
  }
}
