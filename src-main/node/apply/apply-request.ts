import { unreachable } from '#base/assert.ts';
import type { InternalRequest } from '#proto/raftdeck/internal.ts';
import { nodeError } from '../errors.ts';
import {
  applyAuthDisable,
  applyAuthEnable,
  applyLogin,
  applyRoleAdd,
  applyRoleDelete,
  applyRoleGrantPermission,
  applyRoleRevokePermission,
  applyUserAdd,
  applyUserChangePassword,
  applyUserDelete,
  applyUserGrantRole,
  applyUserRevokeRole,
} from './access.ts';
import { applyAlarm } from './alarm.ts';
import { checkAlarms } from './alarm-check.ts';
import { applyClusterVersion } from './cluster-version.ts';
import { applyCompaction } from './compaction.ts';
import type { ApplyContext } from './context.ts';
import { applyDeleteRange } from './delete-range.ts';
import { applyLeaseCheckpoint, applyLeaseGrant, applyLeaseRevoke } from './lease.ts';
import { applyMemberUpdate } from './member-update.ts';
import { checkPermissions } from './permissions.ts';
import { applyPublish } from './publish.ts';
import { applyPut } from './put.ts';
import { applyTxn } from './txn.ts';
import type { ApplyResponses, RequestKind } from './types.ts';

/** Applies a request and returns its response, or throws a NodeError before writing anything. */
export function applyRequest(
  context: ApplyContext,
  { request, principal }: InternalRequest,
): ApplyResponses[RequestKind] {
  // The request kind is known only to newer members.
  if (request === undefined) throw nodeError('NotImplemented');
  checkAlarms(context, request);
  if (context.users.enabled) checkPermissions(context, principal, request);
  switch (request.$case) {
    case 'put':
      return applyPut(context, request.value);
    case 'deleteRange':
      return applyDeleteRange(context, request.value);
    case 'txn':
      return applyTxn(context, request.value);
    case 'compaction':
      return applyCompaction(context, request.value);
    case 'leaseGrant':
      return applyLeaseGrant(context, request.value);
    case 'leaseRevoke':
      return applyLeaseRevoke(context, request.value);
    case 'leaseCheckpoint':
      return applyLeaseCheckpoint(context, request.value);
    case 'alarm':
      return applyAlarm(context, request.value);
    case 'publish':
      return applyPublish(context, request.value);
    case 'clusterVersion':
      return applyClusterVersion(context, request.value);
    case 'memberUpdate':
      return applyMemberUpdate(context, request.value);
    case 'authEnable':
      return applyAuthEnable(context);
    case 'authDisable':
      return applyAuthDisable(context);
    case 'login':
      return applyLogin(context, request.value);
    case 'userAdd':
      return applyUserAdd(context, request.value);
    case 'userDelete':
      return applyUserDelete(context, request.value);
    case 'userChangePassword':
      return applyUserChangePassword(context, request.value);
    case 'userGrantRole':
      return applyUserGrantRole(context, request.value);
    case 'userRevokeRole':
      return applyUserRevokeRole(context, request.value);
    case 'roleAdd':
      return applyRoleAdd(context, request.value);
    case 'roleDelete':
      return applyRoleDelete(context, request.value);
    case 'roleGrantPermission':
      return applyRoleGrantPermission(context, request.value);
    case 'roleRevokePermission':
      return applyRoleRevokePermission(context, request.value);
    default:
      return unreachable(request, 'request kind');
  }
}
