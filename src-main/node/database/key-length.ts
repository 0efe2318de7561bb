import type { RequestOp } from '#proto/etcd/rpc.ts';
import type { InternalRequestBody } from '../apply/types.ts';

/** A PostgreSQL index entry must be smaller than a third of a page. */
export const MAX_KEY_BYTES = 2_600;

/** Returns true if the request would write a key that is too long for the database. */
export function hasLongKey(request: InternalRequestBody): boolean {
  if (request.$case === 'put') return request.value.key.length > MAX_KEY_BYTES;
  if (request.$case !== 'txn') return false;
  return [...request.value.success, ...request.value.failure].some(isLong);
}

function isLong({ request }: RequestOp): boolean {
  switch (request?.$case) {
    case 'requestPut':
      return request.value.key.length > MAX_KEY_BYTES;
    case 'requestTxn':
      return [...request.value.success, ...request.value.failure].some(isLong);
    default:
      return false;
  }
}
