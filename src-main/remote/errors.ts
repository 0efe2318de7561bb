/** The error of a failed call, and the questions that callers ask about it. */

import type { ServiceError } from '@grpc/grpc-js';
import { Status as GrpcStatus } from '@grpc/grpc-js/build/src/constants.js';
import { CodedError, errorText } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import {
  type Aftermath,
  type CallContext,
  FUTURE_REVISION,
  matchRule,
  type Outcome,
  PROXY_WITHOUT_ETCD,
} from './error-rules.ts';

export type { CallContext, Outcome };

/** A failed call: a contract code and message, and what a caller must know to repeat it safely. */
export class RemoteError extends CodedError<ContractErrorCode> {
  readonly outcome: Outcome;
  readonly endpoint: string;
  /** Whether another endpoint may succeed. */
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

export function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && 'details' in error && 'metadata' in error;
}

/** Converts any error of a call to a RemoteError. */
export function toRemoteError(error: unknown, context: CallContext): RemoteError {
  if (error instanceof RemoteError) return error;
  // A stream that could not start carries the reason in its status; see asStatus.
  if (isServiceError(error) && error.cause instanceof RemoteError) return error.cause;
  if (!isServiceError(error)) {
    const rule = { code: 'Internal', outcome: 'unknown', elsewhere: false } as const;
    return new RemoteError({ ...rule, endpoint: context.endpoint }, errorText(error), {
      cause: error,
    });
  }
  const { code, outcome, elsewhere = false, aftermath, message, hint } = matchRule(error, context);
  const rule = { code, outcome, elsewhere, endpoint: context.endpoint, aftermath };
  return new RemoteError(rule, message, { cause: error, ...(hint !== undefined && { hint }) });
}

/** Returns the error for an operation whose cluster was replaced between two of its calls. */
export function clusterReplaced(endpoint = ''): RemoteError {
  const rule = { code: 'FailedPrecondition', outcome: 'unsent', elsewhere: false } as const;
  const message = remoteMessage('clusterReplaced');
  const hint = remoteMessage('clusterReplacedHint');
  return new RemoteError({ ...rule, endpoint }, message, { hint });
}

/** Returns whether a read asked for a revision that the member does not have yet. */
export function isFutureRevision(error: unknown): boolean {
  const cause = error instanceof RemoteError ? error.cause : null;
  return isServiceError(cause) && FUTURE_REVISION.test(cause.details);
}

/** Returns whether a proxy has responded that it cannot reach etcd. */
export function isProxyWithoutEtcd({ cause }: RemoteError): boolean {
  if (cause instanceof RemoteError) return isProxyWithoutEtcd(cause);
  return isServiceError(cause) && PROXY_WITHOUT_ETCD.test(cause.details);
}

/** Returns whether the client stopped waiting for a request that it had sent. */
export function isAbandoned({ outcome, cause }: RemoteError): boolean {
  if (cause instanceof RemoteError) return isAbandoned(cause);
  const { DEADLINE_EXCEEDED, CANCELLED } = GrpcStatus;
  const isOurs = isServiceError(cause) && [DEADLINE_EXCEEDED, CANCELLED].includes(cause.code);
  return outcome === 'unknown' && isOurs;
}

/** Returns the error for a write whose response revealed that a proxy had passed it to another cluster. */
export function appliedElsewhere({ endpoint, text }: RemoteError): RemoteError {
  const rule = { code: 'FailedPrecondition', outcome: 'unknown', elsewhere: true } as const;
  return new RemoteError({ ...rule, endpoint, aftermath: 'applied' }, text);
}

/** Adds a warning that the write was or may have been applied, so that the user does not retry it blindly. */
export function withUnknownOutcome(error: RemoteError): RemoteError {
  const { code, endpoint, aftermath } = error;
  const isApplied = aftermath === 'applied';
  return new RemoteError(
    { code, outcome: 'unknown', elsewhere: false, endpoint, aftermath },
    remoteMessage(isApplied ? 'writeApplied' : 'writeMaybeApplied', { cause: error.text }),
    { cause: error, hint: remoteMessage('writeAppliedHint') },
  );
}

export type Maintenance = 'compactionOngoing' | 'defragmentationOngoing';

/** Returns the error for maintenance that the server continues after the client has stopped waiting. */
export function stillRunning(error: RemoteError, what: Maintenance): RemoteError {
  const { code, endpoint } = error;
  return new RemoteError(
    { code, outcome: 'unknown', elsewhere: false, endpoint, aftermath: 'ongoing' },
    remoteMessage(what, { endpoint }),
    { cause: error, hint: remoteMessage('ongoingHint') },
  );
}

/** Returns whether the server rejected a transaction for its size or number of operations, without executing it. */
export function isOverLimit(error: unknown): error is RemoteError {
  if (!(error instanceof RemoteError) || error.outcome === 'unknown') return false;
  return error.code === 'TooLarge' || /too many operations/.test(error.message);
}
