import { AlarmType } from '#proto/etcd/rpc.ts';
import { nodeError } from '../errors.ts';
import type { ApplyContext } from './context.ts';
import { hasPut } from './txn.ts';
import type { InternalRequestBody, RequestKind } from './types.ts';

/** The requests that the CORRUPT alarm blocks (etcd's applierV3Corrupt). */
const NOT_WHILE_CORRUPT: ReadonlySet<RequestKind> = new Set([
  'put',
  'deleteRange',
  'txn',
  'compaction',
  'leaseGrant',
  'leaseRevoke',
]);

/**
 * Throws Corrupt or NoSpace if an active alarm blocks the request. NOSPACE blocks only requests that grow the state,
 * because recovery needs deletes, compaction and disarming the alarm.
 */
export function checkAlarms({ alarms }: ApplyContext, request: InternalRequestBody): void {
  if (alarms.isActive(AlarmType.CORRUPT) && NOT_WHILE_CORRUPT.has(request.$case)) {
    throw nodeError('Corrupt');
  }
  if (alarms.isActive(AlarmType.NOSPACE) && grows(request)) throw nodeError('NoSpace');
}

function grows(request: InternalRequestBody): boolean {
  switch (request.$case) {
    case 'put':
    case 'leaseGrant':
      return true;
    case 'txn':
      return hasPut(request.value);
    default:
      return false;
  }
}
