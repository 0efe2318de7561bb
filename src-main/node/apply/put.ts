import type { PutRequest, PutResponse } from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import { currentLease, keyValueOf, versionValue } from '../storage/schema/current.ts';
import type { ApplyContext } from './context.ts';

export function applyPut(context: ApplyContext, request: PutRequest): PutResponse {
  checkPutState(context, request);
  return put(context, request);
}

/** Throws if the put's lease, or a key whose value or lease it keeps, does not exist. etcd checks in this order. */
export function checkPutState(context: ApplyContext, request: PutRequest): void {
  requireLease(context, request);
  requirePrevious(context, request);
}

/** Executes a put that has passed its checks. */
export function put({ kv }: ApplyContext, request: PutRequest): PutResponse {
  const { key, ignoreValue, ignoreLease } = request;
  let { value, lease } = request;
  if (ignoreValue || ignoreLease) {
    const row = kv.currentRow(key);
    if (row === undefined) throw nodeError('KeyNotFound');
    if (ignoreValue) value = versionValue(kv.versionOf(row));
    if (ignoreLease) lease = currentLease(row);
  }
  const previous = kv.put(key, value, lease, request.prevKv);
  const wanted = request.prevKv && previous !== undefined;
  const prevKv = wanted ? keyValueOf(key, kv.versionOf(previous)) : undefined;
  return { header: undefined, prevKv };
}

function requireLease({ leases }: ApplyContext, { lease }: PutRequest): void {
  if (lease !== 0n && !leases.has(lease)) throw nodeError('LeaseNotFound');
}

function requirePrevious({ kv }: ApplyContext, request: PutRequest): void {
  if (!request.ignoreValue && !request.ignoreLease) return;
  if (kv.currentRow(request.key) === undefined) throw nodeError('KeyNotFound');
}
