/** Types and helpers for a call to one endpoint: its limits, metadata and errors. */

import {
  type ClientUnaryCall,
  status as GrpcStatus,
  Metadata,
  type ServiceError,
  type StatusObject,
} from '@grpc/grpc-js';
import type { Clock } from '#base/clock.ts';
import { CodedError, errorMessage, errorText } from '#base/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import type { Endpoint } from './endpoint.ts';
import { type CallContext, isServiceError, RemoteError } from './errors.ts';
import type { CallProgress } from './flow/traffic.ts';

/** The key of the token in a call's metadata (rpctypes.TokenFieldNameGRPC). */
export const TOKEN_KEY = 'token';

/** A generated method of src-main/proto/etcd/rpc.ts, without the parts that only servers need. */
export interface Method<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (value: Request) => Buffer;
  readonly responseDeserialize: (value: Buffer) => Response;
}

export interface CallLimits {
  timeoutMs: number;
  signal?: AbortSignal;
  /** Called when the call has been sent. */
  onCall?: (call: ClientUnaryCall, progress: CallProgress) => void;
  /** Set for a call that checks the connection. Its response has a few bytes, so it gets no extra time for a transfer. */
  isCheck?: boolean;
  /** Fails immediately with NoLeader if the member has no leader, instead of timing out. */
  requireLeader?: boolean;
  /** See CallOptions. */
  isAnonymous?: boolean | undefined;
  /** Whether other members can be tried, which shortens the wait for a hung member. */
  hasOthers?: boolean;
  /** Fails without sending the call if the cluster no longer has this ID. */
  clusterId?: bigint | undefined;
}

/** Reports the tunnel's error, which is more useful than gRPC's error about the local socket. */
export function tunnelFailed(
  { code, outcome, endpoint }: Pick<RemoteError, 'code' | 'outcome' | 'endpoint'>,
  cause: unknown,
): RemoteError {
  const hint = cause instanceof CodedError ? cause.hintText : undefined;
  return new RemoteError({ code, outcome, elsewhere: true, endpoint }, errorText(cause), {
    cause,
    hint,
  });
}

/** Marks a call as unsent because a probe or login before it failed, so that it can go to another member. */
export function notSent(cause: RemoteError): RemoteError {
  const { code, elsewhere, endpoint, hintText: hint } = cause;
  const message = code === 'Timeout' ? remoteMessage('notResponding', { endpoint }) : cause.text;
  return new RemoteError({ code, outcome: 'unsent', elsewhere, endpoint }, message, {
    cause,
    hint,
  });
}

/** Replaces the rejection of an empty password, so that a missing password is not reported as wrong. */
export function passwordMissing(cause: RemoteError, user: string): RemoteError {
  const hint = remoteMessage('passwordMissingHint');
  return new RemoteError(cause, remoteMessage('passwordMissing', { user }), { cause, hint });
}

/** Returns the error for a connection that was not established in time. */
export function notResponding(endpoint: string): RemoteError {
  const rule = { code: 'Timeout', outcome: 'unsent', elsewhere: true, endpoint } as const;
  const hint = remoteMessage('timeoutHint');
  return new RemoteError(rule, remoteMessage('notResponding', { endpoint }), { hint });
}

/** Returns the error for a call whose connection closed before the call was sent. */
export function connectionClosed(endpoint: string): RemoteError {
  const rule = { code: 'Unavailable', outcome: 'unsent', elsewhere: true, endpoint } as const;
  const hint = remoteMessage('connectionLostHint');
  return new RemoteError(rule, remoteMessage('connectionLost', { endpoint }), { hint });
}

export function notListening(endpoint: string): RemoteError {
  const rule = { code: 'Unavailable', outcome: 'unsent', elsewhere: true, endpoint } as const;
  const hint = remoteMessage('connectionRefusedHint');
  return new RemoteError(rule, remoteMessage('connectionRefused', { endpoint }), { hint });
}

export function unresolved(endpoint: string, cause: unknown): RemoteError {
  const rule = { code: 'Unavailable', outcome: 'unsent', elsewhere: true, endpoint } as const;
  const hint = remoteMessage('unresolvedHint');
  return new RemoteError(rule, remoteMessage('unresolved', { endpoint }), { cause, hint });
}

/** Returns the error for a call that was cancelled before it was sent. */
export function neverSent({ endpoint, method }: CallContext): RemoteError {
  const rule = { code: 'Cancelled', outcome: 'unsent', elsewhere: false, endpoint } as const;
  return new RemoteError(rule, remoteMessage('cancelled', { method }));
}

export function timeLeft<T extends { timeoutMs: number }>(
  limits: T,
  deadline: number,
  clock: Clock,
): T {
  return { ...limits, timeoutMs: Math.max(1, deadline - clock.nowMs()) };
}

/** Returns the final status of a stream that could not start. */
export function asStatus(error: unknown): StatusObject & { cause: unknown } {
  const cause = error instanceof Error && isServiceError(error.cause) ? error.cause : null;
  const { code, details }: Pick<ServiceError, 'code' | 'details'> = cause ?? {
    code: GrpcStatus.FAILED_PRECONDITION,
    details: errorMessage(error),
  };
  return { code, details, metadata: new Metadata(), cause: error };
}

export function contextOf({ address }: Endpoint, method: { path: string }): CallContext {
  return { endpoint: address, method: methodName(method) };
}

export function methodName(method: { path: string }): string {
  return method.path.slice(method.path.lastIndexOf('/') + 1);
}

/** etcd's rpctypes.MetadataRequireLeaderKey. */
export function leaderMetadata(requireLeader: boolean): Metadata {
  const metadata = new Metadata();
  if (requireLeader) metadata.set('hasleader', 'true');
  return metadata;
}
