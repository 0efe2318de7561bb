/**
 * Maps the errors of etcd and grpc-js to contract errors. etcd's texts come from api/v3rpc/rpctypes/error.go. They are
 * the same from 3.4 to 3.7, although their status codes differ.
 */

import type { ServiceError } from '@grpc/grpc-js';
import { Status as GrpcStatus } from '@grpc/grpc-js/build/src/constants.js';
import type { Text } from '#base/message.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { remoteMessage } from '#messages/remote.ts';

/** Whether the server may have executed a failed request. */
export type Outcome =
  /** The request was not sent, or was rejected before processing. It is safe to send it to another member. */
  | 'unsent'
  /** The server responded that it did not execute the request. */
  | 'refused'
  /** There was no conclusive response. A write may have been applied, or may still be applied. */
  | 'unknown';

/** Additional knowledge about a request whose outcome counts as unknown. */
export type Aftermath =
  /** The request was executed, but its response was lost. */
  | 'applied'
  /** The server is still executing the request. */
  | 'ongoing';

export interface CallContext {
  /** host:port as the user knows it. */
  endpoint: string;
  /** The RPC's name, e.g. Put. */
  method: string;
}

interface Rule {
  /** The gRPC status to match. If absent, any status matches. */
  status?: GrpcStatus;
  /** The pattern for the error's details. If absent, any details match. */
  details?: RegExp;
  code: ContractErrorCode;
  outcome: Outcome;
  aftermath?: Aftermath;
  elsewhere?: boolean;
  /** If absent, the server's text is used. */
  message?: (context: CallContext, details: string) => Text;
  hint?: Text;
}

export const FUTURE_REVISION = /required revision is a future revision/;
export const PROXY_WITHOUT_ETCD = /^Received HTTP status code 50[234]/;
const UNSENT =
  /^(No connection established|Stream refused by server|Channel closed before call started)/;

/** The first matching rule applies. */
const RULES: readonly Rule[] = [
  // Errors from etcd.
  {
    details: /required revision has been compacted/,
    code: 'Compacted',
    outcome: 'refused',
    message: () => remoteMessage('compacted'),
    hint: remoteMessage('compactedHint'),
  },
  {
    details: FUTURE_REVISION,
    code: 'InvalidArgument',
    outcome: 'refused',
    message: () => remoteMessage('futureRevision'),
  },
  {
    details: /database space exceeded/,
    code: 'NoSpace',
    outcome: 'refused',
    message: () => remoteMessage('noSpace'),
    hint: remoteMessage('noSpaceHint'),
  },
  {
    // grpc-js reports this for a response. A server's error about a request starts with "grpc: received".
    details: /^Received message (larger than max|after decompression)/,
    code: 'TooLarge',
    outcome: 'unknown',
    aftermath: 'applied',
    message: ({ endpoint }, details) => remoteMessage('responseTooLarge', { endpoint, details }),
  },
  {
    details: /^Attempted to send message with a size larger/,
    code: 'TooLarge',
    outcome: 'unsent',
    message: () => remoteMessage('requestTooLarge'),
  },
  {
    details: /request is too large|larger than max|message length too large/i,
    code: 'TooLarge',
    outcome: 'refused',
    message: (_, details) => remoteMessage('sizeLimit', { details }),
    hint: remoteMessage('sizeLimitHint'),
  },
  {
    details: /not supported for learner/,
    code: 'FailedPrecondition',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint, method }) => remoteMessage('learner', { endpoint, method }),
    hint: remoteMessage('learnerHint'),
  },
  {
    details: /etcdserver: not capable/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('starting', { endpoint }),
  },
  {
    // Leadership is being transferred, or the leader is overloaded.
    details: /raft proposal dropped/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('proposalDropped', { endpoint }),
  },
  // A lease renewal reached a member that is no longer the leader.
  { details: /not a primary lessor/, code: 'NoLeader', outcome: 'unsent', elsewhere: true },
  {
    details: /etcdserver: no leader/,
    code: 'NoLeader',
    outcome: 'unsent',
    elsewhere: true,
    message: () => remoteMessage('noLeader'),
    hint: remoteMessage('noLeaderHint'),
  },
  { details: /etcdserver: not leader/, code: 'NoLeader', outcome: 'unsent', elsewhere: true },
  { details: /etcdserver: leader changed/, code: 'NoLeader', outcome: 'unknown', elsewhere: true },
  {
    details: /etcdserver: (request timed out|rpc error: request timed out)/,
    code: 'Timeout',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint }, details) => `${endpoint}: ${plain(details)}`,
    hint: remoteMessage('serverTimeoutHint'),
  },
  {
    // This member is behind in applying entries, but others may not be.
    details: /etcdserver: too many requests/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('overloaded', { endpoint }),
  },
  {
    // etcd reports this before it proposes anything.
    details: /etcdserver: unhealthy cluster/,
    code: 'Unavailable',
    outcome: 'refused',
  },
  {
    // All versions report this rejection with the status UNKNOWN.
    details: /not enough started members/,
    code: 'FailedPrecondition',
    outcome: 'refused',
  },
  {
    details: /etcdserver: corrupt cluster/,
    code: 'FailedPrecondition',
    outcome: 'refused',
    message: () => remoteMessage('corrupt'),
    hint: remoteMessage('corruptHint'),
  },
  {
    // Only a defragmentation writes this file, and it leaves the database unchanged if that fails.
    details: /db\.tmp\S*: no space left on device/,
    code: 'FailedPrecondition',
    outcome: 'refused',
    message: ({ endpoint }, details) => {
      const file = `member/snap/${/db\.tmp[.\d]*/.exec(details)?.[0]}`;
      return remoteMessage('defragmentDiskFull', { endpoint, file });
    },
    hint: remoteMessage('defragmentDiskFullHint'),
  },
  { details: /requested lease not found/, code: 'NotFound', outcome: 'refused' },
  {
    details: /lease already exists/,
    code: 'AlreadyExists',
    outcome: 'refused',
    message: () => remoteMessage('leaseExists'),
    hint: remoteMessage('leaseExistsHint'),
  },
  { details: /too large lease TTL/, code: 'InvalidArgument', outcome: 'refused' },
  {
    details: /invalid auth management/,
    code: 'FailedPrecondition',
    outcome: 'refused',
    message: () => remoteMessage('rootRequired'),
  },
  {
    details: /authentication failed, invalid user/,
    code: 'Unauthenticated',
    outcome: 'refused',
    message: () => remoteMessage('wrongPassword'),
    hint: remoteMessage('wrongPasswordHint'),
  },
  {
    details: /user name is empty/,
    code: 'Unauthenticated',
    outcome: 'refused',
    message: () => remoteMessage('notLoggedIn'),
    hint: remoteMessage('loginRequiredHint'),
  },
  {
    details: /authentication failed|invalid auth token|auth.*not enabled/,
    code: 'Unauthenticated',
    outcome: 'refused',
    hint: remoteMessage('loginRequiredHint'),
  },
  {
    // The prefix is "auth:" if etcd passes its internal error through, as it does for Defragment.
    details: /(etcdserver|auth): permission denied/,
    code: 'PermissionDenied',
    outcome: 'refused',
    message: () => remoteMessage('permissionDenied'),
    hint: remoteMessage('permissionDeniedHint'),
  },
  // Errors from a proxy. It may have passed the request on before it failed.
  {
    details: /^Received HTTP status code 413/,
    code: 'TooLarge',
    outcome: 'refused',
    message: ({ endpoint }) => remoteMessage('proxySizeLimit', { endpoint }),
    hint: remoteMessage('proxySizeLimitHint'),
  },
  {
    details: PROXY_WITHOUT_ETCD,
    code: 'Unavailable',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint }, details) =>
      remoteMessage('proxyWithoutEtcd', { endpoint, status: details.slice(-3) }),
    hint: remoteMessage('proxyWithoutEtcdHint'),
  },
  {
    details: /^Received HTTP status code 429/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('overloaded', { endpoint }),
  },
  {
    details: /^Received HTTP status code (3\d\d|40[045]|415)/,
    code: 'Unsupported',
    outcome: 'refused',
    message: ({ endpoint, method }, details) =>
      remoteMessage('notGrpc', { endpoint, method, status: details.slice(-3) }),
    hint: remoteMessage('notGrpcHint'),
  },
  // Errors from the transport.
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /^No connection established.*(no.application.protocol|Protocol error)/is,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('noHttp2', { endpoint }),
    hint: remoteMessage('noHttp2Hint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details:
      /^No connection established.*(Failed to connect|ECONNRESET|EPIPE|closed before|disconnected before)/s,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('closedEarly', { endpoint }),
    hint: remoteMessage('closedEarlyHint'),
  },
  {
    // grpc-js gives this text to the calls of a connection that the server closes with too_many_pings.
    details: /^Bandwidth exhausted or memory limit exceeded/,
    code: 'Unavailable',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('tooManyPings', { endpoint }),
    hint: remoteMessage('tooManyPingsHint'),
  },
  {
    // A proxy resets a stream that is idle, or whose server has gone.
    details: /^(Received RST_STREAM with code|Call cancelled$)/,
    code: 'Unavailable',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint, method }) => remoteMessage('streamReset', { endpoint, method }),
    hint: remoteMessage('streamResetHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /connect (ENOENT|ENOTDIR) \//,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('socketMissing', { endpoint }),
    hint: remoteMessage('socketMissingHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /connect EACCES \//,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('socketDenied', { endpoint }),
    hint: remoteMessage('socketDeniedHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /ECONNREFUSED/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('connectionRefused', { endpoint }),
    hint: remoteMessage('connectionRefusedHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /alert.(?:certificate.required|bad.certificate)/i,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('certificateRequired', { endpoint }),
    hint: remoteMessage('certificateRequiredHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /wrong version number|packet length too long|EPROTO|SSL routines|certificate|CERT_/i,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }, details) =>
      remoteMessage('tlsFailed', { endpoint, details: lastError(details) }),
    hint: remoteMessage('tlsFailedHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /^No connection established.*(ETIMEDOUT|EHOSTUNREACH|ENETUNREACH)/s,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }, details) =>
      remoteMessage('unreachable', { endpoint, details: lastError(details) }),
    hint: remoteMessage(process.platform === 'darwin' ? 'unreachableOnMacHint' : 'unreachableHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: UNSENT,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }, details) =>
      remoteMessage('cannotConnect', { endpoint, details: lastError(details) }),
    hint: remoteMessage('cannotConnectHint'),
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /Connection dropped|ECONNRESET|EPIPE|ETIMEDOUT|socket/i,
    code: 'Unavailable',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint }) => remoteMessage('connectionLost', { endpoint }),
    hint: remoteMessage('connectionLostHint'),
  },
  // Fallbacks by status code.
  {
    status: GrpcStatus.DEADLINE_EXCEEDED,
    code: 'Timeout',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint, method }) => remoteMessage('timeout', { endpoint, method }),
    hint: remoteMessage('timeoutHint'),
  },
  {
    status: GrpcStatus.CANCELLED,
    code: 'Cancelled',
    outcome: 'unknown',
    message: ({ method }) => remoteMessage('cancelled', { method }),
  },
  {
    status: GrpcStatus.UNIMPLEMENTED,
    code: 'Unsupported',
    outcome: 'refused',
    message: ({ endpoint, method }) => remoteMessage('unsupported', { endpoint, method }),
    hint: remoteMessage('unsupportedHint'),
  },
  { status: GrpcStatus.UNAVAILABLE, code: 'Unavailable', outcome: 'unknown', elsewhere: true },
  { status: GrpcStatus.INVALID_ARGUMENT, code: 'InvalidArgument', outcome: 'refused' },
  { status: GrpcStatus.NOT_FOUND, code: 'NotFound', outcome: 'refused' },
  { status: GrpcStatus.ALREADY_EXISTS, code: 'AlreadyExists', outcome: 'refused' },
  { status: GrpcStatus.FAILED_PRECONDITION, code: 'FailedPrecondition', outcome: 'refused' },
  { status: GrpcStatus.OUT_OF_RANGE, code: 'InvalidArgument', outcome: 'refused' },
  { status: GrpcStatus.PERMISSION_DENIED, code: 'PermissionDenied', outcome: 'refused' },
  { status: GrpcStatus.UNAUTHENTICATED, code: 'Unauthenticated', outcome: 'refused' },
  { status: GrpcStatus.RESOURCE_EXHAUSTED, code: 'Unavailable', outcome: 'unknown' },
  { code: 'Internal', outcome: 'unknown' },
];

/** Returns the rule for an error, with the message and the outcome for this call. */
export function matchRule(
  { code: status, details }: ServiceError,
  context: CallContext,
): Omit<Rule, 'message'> & { message: Text } {
  const rule = RULES.find(
    (r) => (r.status ?? status) === status && (r.details?.test(details) ?? true),
  ) as Rule;
  const outcome = UNSENT.test(details) ? 'unsent' : rule.outcome;
  return { ...rule, outcome, message: rule.message?.(context, details) ?? plain(details) };
}

function plain(details: string): Text {
  const text = details.replace(/^(etcdserver|auth): /, '').trim();
  return text === '' ? remoteMessage('noReason') : text;
}

/** Extracts the cause, which grpc-js puts at the end of a long message. */
function lastError(details: string): string {
  const reason = /Last error: (?:Error: )?([^\n]*?)(?:\. Resolution note:.*)?$/s.exec(details)?.[1];
  // grpc-js adds the time of the failure.
  const timeless = (reason ?? details).replace(/ \(\d{4}-[\d-]+T[\d:.]+Z\)/, '');
  return timeless.slice(0, 200).replace(/\.\s*$/, '');
}
