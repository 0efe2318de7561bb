import { CodedError } from '#base/errors.ts';

/** Named after etcd's errors; api/errors.ts maps each to its gRPC status and etcd's exact message. */
export const NODE_ERROR_CODES = [
  'EmptyKey',
  'KeyNotFound',
  'ValueProvided',
  'LeaseProvided',
  'TooManyOps',
  'DuplicateKey',
  'InvalidSortOption',
  'Compacted',
  'FutureRev',
  'NoSpace',
  'DiskFull',
  'LeaseNotFound',
  'LeaseExist',
  'LeaseTtlTooLarge',
  'RequestTooLarge',
  'TooManyRequests',
  'InvalidClientApiVersion',
  'NoLeader',
  'NotLeader',
  'WrongDowngradeVersionFormat',
  'InvalidDowngradeTargetVersion',
  'LeaderChanged',
  'NotCapable',
  'Stopped',
  'Timeout',
  'TimeoutDueToLeaderFail',
  'TimeoutDueToConnectionLost',
  'DeadlineExceeded',
  'Unhealthy',
  'Corrupt',
  'MemberNotFound',
  'MemberExist',
  'PeerUrlExist',
  'MemberNotEnoughStarted',
  'MemberBadUrls',
  'MemberNotLearner',
  'LearnerNotReady',
  'TooManyLearners',
  'NotSupportedForLearner',
  'NotImplemented',
  'RootUserNotExist',
  'RootRoleNotExist',
  'UserAlreadyExist',
  'UserEmpty',
  'UserNotFound',
  'RoleAlreadyExist',
  'RoleNotFound',
  'RoleEmpty',
  'AuthFailed',
  'PermissionNotGiven',
  'PermissionDenied',
  'RoleNotGranted',
  'PermissionNotGranted',
  'AuthNotEnabled',
  'InvalidAuthToken',
  'InvalidAuthMgmt',
  'AuthOldRevision',
] as const;
export type NodeErrorCode = (typeof NODE_ERROR_CODES)[number];
export type NodeError = CodedError<NodeErrorCode>;

const CODES: ReadonlySet<string> = new Set(NODE_ERROR_CODES);

/** The permission whose absence caused a PermissionDenied. The keys are empty for the root role. */
export interface MissingPermission {
  type: 'read' | 'write' | 'root';
  key: Uint8Array;
  rangeEnd: Uint8Array;
}

export function permissionDenied(missing: MissingPermission): NodeError {
  return new CodedError('PermissionDenied', 'PermissionDenied', { cause: missing });
}

export function missingPermissionOf(error: unknown): MissingPermission | undefined {
  const isDenial = error instanceof CodedError && error.code === 'PermissionDenied';
  return isDenial ? (error.cause as MissingPermission | undefined) : undefined;
}

/** Creates the error that rejects a request. */
export function nodeError(code: NodeErrorCode, message: string = code): NodeError {
  return new CodedError(code, message);
}

/** Returns true for an error that only rejects one request. Any other error is fatal to the node. */
export function isNodeError(error: unknown): error is NodeError {
  return error instanceof CodedError && CODES.has(error.code);
}
