/**
 * The one table from what etcd and grpc-js report to the codes that the renderer knows.
 * etcd's texts are those of api/v3rpc/rpctypes/error.go, the same from 3.4 to 3.7; only their codes differ.
 */
import { status as GrpcStatus, type ServiceError } from '@grpc/grpc-js';
import { CodedError, errorMessage } from '../base/errors.ts';
import type { Text } from '../base/message.ts';
import type { ContractErrorCode } from '../contract/errors.ts';

/** Whether the server can have acted on the request that failed. */
export type Outcome =
  /** It was never sent, or refused before it was looked at: safe to send elsewhere. */
  | 'unsent'
  /** The server answered that it did not do it. */
  | 'refused'
  /** No answer came, or one that leaves it open: a write may have happened, or may still. */
  | 'unknown';

/** What is known of a request all the same whose outcome counts as unknown. */
export type Aftermath =
  /** It was done, and only the answer did not get here. */
  | 'applied'
  /** The server is still at it: it takes longer than anybody waited. */
  | 'ongoing';

export interface CallContext {
  /** host:port as the user knows it. */
  endpoint: string;
  /** The RPC's name, e.g. Put. */
  method: string;
}

/** A failed call: a contract code and message, and what a caller must know to repeat it safely. */
export class RemoteError extends CodedError<ContractErrorCode> {
  readonly outcome: Outcome;
  readonly endpoint: string;
  /** Another endpoint may well answer. */
  readonly elsewhere: boolean;
  readonly aftermath: Aftermath | undefined;

  constructor(
    rule: {
      code: ContractErrorCode;
      outcome: Outcome;
      elsewhere: boolean;
      endpoint: string;
      aftermath?: Aftermath | undefined;
    },
    message: Text,
    options: { hint?: Text | undefined; cause?: unknown } = {},
  ) {
    super(rule.code, message, options);
    this.outcome = rule.outcome;
    this.endpoint = rule.endpoint;
    this.elsewhere = rule.elsewhere;
    this.aftermath = rule.aftermath;
  }
}

/** The address belongs to another cluster than the connection, so the call was not sent. */
export class WrongClusterError extends RemoteError {
  constructor(endpoint: string, message: Text, hint: Text) {
    super({ code: 'Unavailable', outcome: 'unsent', elsewhere: true, endpoint }, message, { hint });
  }
}

interface Rule {
  /** gRPC status; absent matches any. */
  status?: GrpcStatus;
  /** What the details must contain; absent matches any. */
  details?: RegExp;
  code: ContractErrorCode;
  outcome: Outcome;
  aftermath?: Aftermath;
  elsewhere?: boolean;
  /** Absent: the server's own words. */
  message?: (context: CallContext, details: string) => string;
  hint?: string;
}

const NODE_RUNNING = 'Is the node running, and are host and port right?';
const TLS_HINT = 'Check whether this endpoint is http:// or https://.';
const FUTURE_REVISION = /required revision is a future revision/;
const UNSENT = /^(No connection established|Name resolution failed|Stream refused by server)/;

/** First match wins. */
const RULES: readonly Rule[] = [
  // Words of etcd.
  {
    details: /required revision has been compacted/,
    code: 'Compacted',
    outcome: 'refused',
    message: () => 'this revision has been compacted away',
    hint: 'Read the current revision instead.',
  },
  {
    details: FUTURE_REVISION,
    code: 'InvalidArgument',
    outcome: 'refused',
    message: () => 'this revision does not exist yet',
  },
  {
    details: /database space exceeded/,
    code: 'NoSpace',
    outcome: 'refused',
    message: () => 'the database has reached its quota: the cluster refuses writes',
    hint: 'In the Storage view: compact, defragment each member, then disarm the NOSPACE alarm.',
  },
  {
    // grpc-js says so of an answer; a server that says it of a request begins with "grpc: received".
    details: /^Received message (larger than max|after decompression)/,
    code: 'TooLarge',
    outcome: 'unknown',
    aftermath: 'applied',
    message: ({ endpoint }, details) => `the answer of ${endpoint} is too large: ${details}`,
  },
  {
    details: /^Attempted to send message with a size larger/,
    code: 'TooLarge',
    outcome: 'unsent',
    message: () => 'the message is larger than any server takes',
  },
  {
    details: /request is too large|larger than max|message length too large/i,
    code: 'TooLarge',
    outcome: 'refused',
    message: (_, details) => `the message exceeds a size limit: ${details}`,
    hint: 'etcd takes requests of up to 1.5 MiB unless --max-request-bytes says otherwise.',
  },
  {
    details: /not supported for learner/,
    code: 'FailedPrecondition',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint, method }) => `${endpoint} is a learner, which takes no ${method}`,
    hint: 'Add the endpoint of a member that votes.',
  },
  {
    details: /etcdserver: not capable/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => `${endpoint} is still starting`,
  },
  {
    // The leader is being replaced, or has too much to do.
    details: /raft proposal dropped/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => `${endpoint} takes no changes at the moment`,
  },
  // Of a lease to be kept alive: this member is not the leader any more.
  { details: /not a primary lessor/, code: 'NoLeader', outcome: 'unsent', elsewhere: true },
  {
    details: /etcdserver: no leader/,
    code: 'NoLeader',
    outcome: 'unsent',
    elsewhere: true,
    hint: 'More than half of the members must run and reach each other.',
  },
  { details: /etcdserver: not leader/, code: 'NoLeader', outcome: 'unsent', elsewhere: true },
  { details: /etcdserver: leader changed/, code: 'NoLeader', outcome: 'unknown', elsewhere: true },
  {
    details: /etcdserver: (request timed out|rpc error: request timed out)/,
    code: 'Timeout',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint }, details) => `${endpoint}: ${plain(details)}`,
    hint: 'The cluster may have lost its quorum or be electing a leader.',
  },
  {
    // This member lags, which others need not.
    details: /etcdserver: too many requests/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => `${endpoint} is overloaded: too many requests`,
  },
  {
    // Said before anything is proposed.
    details: /etcdserver: unhealthy cluster/,
    code: 'Unavailable',
    outcome: 'refused',
  },
  {
    // Comes as UNKNOWN from all versions, and is no less a refusal.
    details: /not enough started members/,
    code: 'FailedPrecondition',
    outcome: 'refused',
  },
  {
    details: /etcdserver: corrupt cluster/,
    code: 'FailedPrecondition',
    outcome: 'refused',
    message: () => 'the members have different data: the cluster refuses this',
    hint: 'The Storage view compares the members.',
  },
  { details: /requested lease not found/, code: 'NotFound', outcome: 'refused' },
  { details: /lease already exists/, code: 'AlreadyExists', outcome: 'refused' },
  { details: /too large lease TTL/, code: 'InvalidArgument', outcome: 'refused' },
  {
    details: /invalid auth management/,
    code: 'FailedPrecondition',
    outcome: 'refused',
    message: () => 'user root and its role root stay while access control is on',
  },
  {
    details: /authentication failed, invalid user/,
    code: 'Unauthenticated',
    outcome: 'refused',
    message: () => 'the cluster refused this user name or password',
    hint: 'Check both. Users and roles is where this app logs in as somebody else.',
  },
  {
    details: /user name is empty|authentication failed|invalid auth token|auth.*not enabled/,
    code: 'Unauthenticated',
    outcome: 'refused',
    hint: 'This cluster wants a user name and a password: the app logs in under Users and roles.',
  },
  {
    // "auth:" where etcd passes its own error on as it is, as it does for Defragment.
    details: /(etcdserver|auth): permission denied/,
    code: 'PermissionDenied',
    outcome: 'refused',
    message: () => 'permission denied: this user has no role that allows it',
    hint: 'Root gives roles more rights under Users and roles. Members, snapshots and compaction are for root alone.',
  },
  // Words of the transport.
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /ECONNREFUSED/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => `cannot connect to ${endpoint}: connection refused`,
    hint: NODE_RUNNING,
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /ENOTFOUND|EAI_AGAIN|Name resolution failed/,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }) => `cannot find the address of ${endpoint}`,
    hint: 'Check the host name and the DNS of this machine.',
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /wrong version number|packet length too long|EPROTO|SSL routines|certificate|CERT_/i,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }, details) => `no TLS connection to ${endpoint}: ${lastError(details)}`,
    hint: TLS_HINT,
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /^No connection established.*(ETIMEDOUT|EHOSTUNREACH|ENETUNREACH)/s,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }, details) => `cannot reach ${endpoint}: ${lastError(details)}`,
    hint: 'Check the network between this machine and the endpoint.',
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: UNSENT,
    code: 'Unavailable',
    outcome: 'unsent',
    elsewhere: true,
    message: ({ endpoint }, details) => `cannot connect to ${endpoint}: ${lastError(details)}`,
    hint: `${NODE_RUNNING} ${TLS_HINT}`,
  },
  {
    status: GrpcStatus.UNAVAILABLE,
    details: /Connection dropped|ECONNRESET|EPIPE|ETIMEDOUT|socket/i,
    code: 'Unavailable',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint }) => `the connection to ${endpoint} broke`,
    hint: 'The node may have stopped.',
  },
  // Statuses.
  {
    status: GrpcStatus.DEADLINE_EXCEEDED,
    code: 'Timeout',
    outcome: 'unknown',
    elsewhere: true,
    message: ({ endpoint, method }) => `${endpoint} did not answer ${method} in time`,
    hint: 'The node may be paused, overloaded or cut off.',
  },
  {
    status: GrpcStatus.CANCELLED,
    code: 'Cancelled',
    outcome: 'unknown',
    message: ({ method }) => `${method} was cancelled`,
  },
  {
    status: GrpcStatus.UNIMPLEMENTED,
    code: 'Unsupported',
    outcome: 'refused',
    message: ({ endpoint, method }) => `${endpoint} does not offer ${method}`,
    hint: 'Is it an etcd v3 endpoint, of version 3.4 or later?',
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

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && 'details' in error && 'metadata' in error;
}

/** Whatever a call threw, as an error of ours. */
export function toRemoteError(error: unknown, context: CallContext): RemoteError {
  if (error instanceof RemoteError) return error;
  // A stream that could not start carries the reason in its status; see asStatus.
  if (isServiceError(error) && error.cause instanceof RemoteError) return error.cause;
  if (!isServiceError(error)) {
    const rule = { code: 'Internal', outcome: 'unknown', elsewhere: false } as const;
    return new RemoteError({ ...rule, endpoint: context.endpoint }, errorMessage(error), {
      cause: error,
    });
  }
  const { code: status, details } = error;
  const rule = RULES.find(
    (r) => (r.status ?? status) === status && (r.details?.test(details) ?? true),
  ) as Rule;
  // grpc-js names the server that it waited for; a server that answers so itself had the request.
  const waiting = /^Deadline exceeded after (?!.*remote_addr=)/s.test(details);
  const outcome = waiting || UNSENT.test(details) ? 'unsent' : rule.outcome;
  const message = rule.message?.(context, details) ?? plain(details);
  return new RemoteError(
    {
      ...{ code: rule.code, outcome, elsewhere: rule.elsewhere ?? false },
      ...{ endpoint: context.endpoint, aftermath: rule.aftermath },
    },
    message,
    { cause: error, ...(rule.hint === undefined ? {} : { hint: rule.hint }) },
  );
}

/** The failure of an operation with several calls whose cluster was replaced between two of them. */
export function clusterReplaced(endpoint = ''): RemoteError {
  const rule = { code: 'FailedPrecondition', outcome: 'unsent', elsewhere: false } as const;
  const message = 'the cluster was restored or re-created during this operation';
  const hint = 'Check the data in the new cluster, then start the operation again.';
  return new RemoteError({ ...rule, endpoint }, message, { hint });
}

/** A read at a revision that the member does not have, or not yet. */
export function isFutureRevision(error: unknown): boolean {
  const cause = error instanceof RemoteError ? error.cause : null;
  return isServiceError(cause) && FUTURE_REVISION.test(cause.details);
}

/** Whether we stopped waiting for a server that had the request and never answered it. */
export function isGivenUp({ outcome, cause }: RemoteError): boolean {
  if (cause instanceof RemoteError) return isGivenUp(cause);
  const { DEADLINE_EXCEEDED, CANCELLED } = GrpcStatus;
  const isOurs = isServiceError(cause) && [DEADLINE_EXCEEDED, CANCELLED].includes(cause.code);
  return outcome === 'unknown' && isOurs;
}

/** A write whose response revealed that a proxy had passed it to another cluster. */
export function appliedElsewhere({ endpoint, message }: RemoteError): RemoteError {
  const rule = { code: 'FailedPrecondition', outcome: 'unknown', elsewhere: true } as const;
  return new RemoteError({ ...rule, endpoint, aftermath: 'applied' }, message);
}

/** A write that has or may have happened: says so, so that nobody repeats it blindly. */
export function withUnknownOutcome(error: RemoteError): RemoteError {
  const { code, endpoint, aftermath } = error;
  const isApplied = aftermath === 'applied';
  return new RemoteError(
    { code, outcome: 'unknown', elsewhere: false, endpoint, aftermath },
    `${error.message}; the write ${isApplied ? 'was' : 'may or may not have been'} applied`,
    { cause: error, hint: 'Look at the current state before you repeat it.' },
  );
}

/** Upkeep that nobody waits for any longer; a server does not stop it for that. */
export function stillGoingOn(error: RemoteError, what: string): RemoteError {
  const { code, endpoint } = error;
  return new RemoteError(
    { code, outcome: 'unknown', elsewhere: false, endpoint, aftermath: 'ongoing' },
    `${endpoint} is not done yet and goes on with ${what}`,
    { cause: error, hint: 'Do not start it again: look later whether it is done.' },
  );
}

function plain(details: string): string {
  const text = details.replace(/^(etcdserver|auth): /, '').trim();
  return text === '' ? 'the server gave no reason' : text;
}

/** grpc-js hides the reason at the end of a long sentence. */
function lastError(details: string): string {
  const reason = /Last error: (?:Error: )?([^\n]*?)(?:\. Resolution note:.*)?$/s.exec(details)?.[1];
  // grpc-js adds the time of the failure.
  const timeless = (reason ?? details).replace(/ \(\d{4}-[\d-]+T[\d:.]+Z\)/, '');
  return timeless.slice(0, 200).replace(/\.\s*$/, '');
}

/** The server takes no transaction as large as this one, and did nothing. */
export function isOverLimit(error: unknown): error is RemoteError {
  if (!(error instanceof RemoteError) || error.outcome === 'unknown') return false;
  return error.code === 'TooLarge' || /too many operations/.test(error.message);
}
