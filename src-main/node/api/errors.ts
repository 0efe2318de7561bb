import { CodedError } from '#base/errors.ts';
import { compareVersions } from '#base/version.ts';
import type { NodeErrorCode } from '../errors.ts';
import type { CallContext } from '../rpc/service.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';

/** Errors that only the API layer raises. */
export const API_ERROR_CODES = ['BadLeaderTransferee'] as const;
export type ApiErrorCode = (typeof API_ERROR_CODES)[number];

interface GrpcError {
  status: RpcStatus;
  /** Clients compare the message exactly, so it must match etcd's (api/v3rpc/rpctypes/error.go of etcd 3.7). */
  message: string;
}

const S = RpcStatus;

/** Maps every error code to its gRPC status and message. */
const GRPC_ERRORS: Record<NodeErrorCode | ApiErrorCode, GrpcError> = {
  EmptyKey: { status: S.INVALID_ARGUMENT, message: 'etcdserver: key is not provided' },
  KeyNotFound: { status: S.INVALID_ARGUMENT, message: 'etcdserver: key not found' },
  ValueProvided: { status: S.INVALID_ARGUMENT, message: 'etcdserver: value is provided' },
  LeaseProvided: { status: S.INVALID_ARGUMENT, message: 'etcdserver: lease is provided' },
  TooManyOps: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: too many operations in txn request',
  },
  DuplicateKey: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: duplicate key given in txn request',
  },
  InvalidSortOption: { status: S.INVALID_ARGUMENT, message: 'etcdserver: invalid sort option' },
  Compacted: {
    status: S.OUT_OF_RANGE,
    message: 'etcdserver: mvcc: required revision has been compacted',
  },
  FutureRev: {
    status: S.OUT_OF_RANGE,
    message: 'etcdserver: mvcc: required revision is a future revision',
  },
  NoSpace: { status: S.RESOURCE_EXHAUSTED, message: 'etcdserver: mvcc: database space exceeded' },
  // etcd has no such error, because it exits when its disk is full.
  DiskFull: {
    status: S.RESOURCE_EXHAUSTED,
    message: 'etcdserver: the disk of this member is full, nothing is written until there is room',
  },
  LeaseNotFound: { status: S.NOT_FOUND, message: 'etcdserver: requested lease not found' },
  LeaseExist: { status: S.FAILED_PRECONDITION, message: 'etcdserver: lease already exists' },
  LeaseTtlTooLarge: { status: S.OUT_OF_RANGE, message: 'etcdserver: too large lease TTL' },
  RequestTooLarge: { status: S.INVALID_ARGUMENT, message: 'etcdserver: request is too large' },
  // etcd returns this and MemberNotEnoughStarted as UNKNOWN, despite the codes in its own table. Clients
  // match the message.
  TooManyRequests: { status: S.UNKNOWN, message: 'etcdserver: too many requests' },
  InvalidClientApiVersion: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: invalid client api version',
  },
  NoLeader: { status: S.UNAVAILABLE, message: 'etcdserver: no leader' },
  WrongDowngradeVersionFormat: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: wrong downgrade target version format',
  },
  InvalidDowngradeTargetVersion: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: invalid downgrade target version',
  },
  NotLeader: { status: S.FAILED_PRECONDITION, message: 'etcdserver: not leader' },
  LeaderChanged: { status: S.UNAVAILABLE, message: 'etcdserver: leader changed' },
  NotCapable: { status: S.UNAVAILABLE, message: 'etcdserver: not capable' },
  Stopped: { status: S.UNAVAILABLE, message: 'etcdserver: server stopped' },
  Timeout: { status: S.UNAVAILABLE, message: 'etcdserver: request timed out' },
  TimeoutDueToLeaderFail: {
    status: S.UNAVAILABLE,
    message: 'etcdserver: request timed out, possibly due to previous leader failure',
  },
  TimeoutDueToConnectionLost: {
    status: S.UNAVAILABLE,
    message: 'etcdserver: request timed out, possibly due to connection lost',
  },
  // etcd returns Go's own error for a proposal that has waited for a leader in vain.
  DeadlineExceeded: { status: S.DEADLINE_EXCEEDED, message: 'context deadline exceeded' },
  Unhealthy: { status: S.UNAVAILABLE, message: 'etcdserver: unhealthy cluster' },
  Corrupt: { status: S.DATA_LOSS, message: 'etcdserver: corrupt cluster' },
  MemberExist: { status: S.FAILED_PRECONDITION, message: 'etcdserver: member ID already exist' },
  PeerUrlExist: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: Peer URLs already exists',
  },
  MemberNotEnoughStarted: {
    status: S.UNKNOWN,
    message: 'etcdserver: re-configuration failed due to not enough started members',
  },
  MemberBadUrls: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: given member URLs are invalid',
  },
  MemberNotLearner: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: can only promote a learner member',
  },
  LearnerNotReady: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: can only promote a learner member which is in sync with leader',
  },
  TooManyLearners: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: too many learner members in cluster',
  },
  NotSupportedForLearner: {
    status: S.UNAVAILABLE,
    message: 'etcdserver: rpc not supported for learner',
  },
  MemberNotFound: { status: S.NOT_FOUND, message: 'etcdserver: member not found' },
  NotImplemented: { status: S.UNIMPLEMENTED, message: 'etcdserver: not implemented' },
  RootUserNotExist: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: root user does not exist',
  },
  RootRoleNotExist: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: root user does not have root role',
  },
  UserAlreadyExist: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: user name already exists',
  },
  UserEmpty: { status: S.INVALID_ARGUMENT, message: 'etcdserver: user name is empty' },
  UserNotFound: { status: S.FAILED_PRECONDITION, message: 'etcdserver: user name not found' },
  RoleAlreadyExist: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: role name already exists',
  },
  RoleNotFound: { status: S.FAILED_PRECONDITION, message: 'etcdserver: role name not found' },
  RoleEmpty: { status: S.INVALID_ARGUMENT, message: 'etcdserver: role name is empty' },
  AuthFailed: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: authentication failed, invalid user ID or password',
  },
  PermissionNotGiven: { status: S.INVALID_ARGUMENT, message: 'etcdserver: permission not given' },
  PermissionDenied: { status: S.PERMISSION_DENIED, message: 'etcdserver: permission denied' },
  RoleNotGranted: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: role is not granted to the user',
  },
  PermissionNotGranted: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: permission is not granted to the role',
  },
  AuthNotEnabled: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: authentication is not enabled',
  },
  InvalidAuthToken: { status: S.UNAUTHENTICATED, message: 'etcdserver: invalid auth token' },
  InvalidAuthMgmt: { status: S.INVALID_ARGUMENT, message: 'etcdserver: invalid auth management' },
  AuthOldRevision: {
    status: S.INVALID_ARGUMENT,
    message: 'etcdserver: revision of auth store is old',
  },
  BadLeaderTransferee: {
    status: S.FAILED_PRECONDITION,
    message: 'etcdserver: bad leader transferee',
  },
};

type MappedCode = NodeErrorCode | ApiErrorCode;

function isMappedCode(code: string): code is MappedCode {
  return Object.hasOwn(GRPC_ERRORS, code);
}

export function grpcError(code: MappedCode): GrpcError {
  return GRPC_ERRORS[code];
}

/** Creates an error with etcd's message. */
export function apiError(code: MappedCode): CodedError<MappedCode> {
  return new CodedError(code, GRPC_ERRORS[code].message);
}

/**
 * Creates one of the two errors whose status changed from UNAVAILABLE to FAILED_PRECONDITION in etcd 3.6. etcd's Go
 * client tries the next endpoint only for the status of its own version, which it sends as metadata. Other clients send
 * no version and retry on UNAVAILABLE.
 */
export function notServedError(
  code: 'NotCapable' | 'NotSupportedForLearner',
  { metadata }: Pick<CallContext, 'metadata'>,
): RpcError {
  const { status, message } = GRPC_ERRORS[code];
  const isSince36 = compareVersions(String(metadata.get('client-api-version') ?? ''), '3.6') >= 0;
  return new RpcError(isSince36 ? S.FAILED_PRECONDITION : status, message);
}

/** Maps a coded error to gRPC. Any other error is a bug, which the transport logs and returns as INTERNAL. */
export function toRpcError(error: unknown): unknown {
  if (error instanceof CodedError && isMappedCode(error.code)) {
    const { status, message } = GRPC_ERRORS[error.code];
    return new RpcError(status, message, { cause: error });
  }
  return error;
}
