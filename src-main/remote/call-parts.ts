/** Parts of a call to one endpoint: its metadata, its time, and how it failed. */
import {
  type ClientUnaryCall,
  status as GrpcStatus,
  Metadata,
  type ServiceError,
  type StatusObject,
} from '@grpc/grpc-js';
import { CodedError, errorMessage } from '../base/errors.ts';
import { type CallContext, isServiceError, RemoteError } from './errors.ts';

/** The member is not to blame: what the way there has to say helps more. */
export function wayFailed(
  { code, outcome, endpoint }: Pick<RemoteError, 'code' | 'outcome' | 'endpoint'>,
  cause: unknown,
): RemoteError {
  const hint = cause instanceof CodedError ? cause.hint : undefined;
  const said = hint === undefined ? {} : { hint };
  return new RemoteError({ code, outcome, elsewhere: true, endpoint }, errorMessage(cause), {
    cause,
    ...said,
  });
}

/** Without a leader nobody can log in, and a member can still say that it has none to whoever did not. */
export async function soonOrNull(
  login: Promise<string | null>,
  timeoutMs: number,
): Promise<string | null> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), timeoutMs);
  });
  try {
    return await Promise.race([login, late]);
  } catch (error) {
    if (error instanceof RemoteError && ['NoLeader', 'Timeout'].includes(error.code)) return null;
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** Only a question or a login failed, which came before: what was to be sent can go to another member. */
export function notSent(cause: RemoteError): RemoteError {
  const { code, elsewhere, endpoint, hint } = cause;
  const message = code === 'Timeout' ? `${endpoint} does not answer` : cause.message;
  const rule = { code, outcome: 'unsent', elsewhere, endpoint } as const;
  return new RemoteError(rule, message, { cause, ...(hint === undefined ? {} : { hint }) });
}

/** Cancelled before it began: of a write it is certain that it did not happen. */
export function neverSent({ endpoint, method }: CallContext): RemoteError {
  const rule = { code: 'Cancelled', outcome: 'unsent', elsewhere: false, endpoint } as const;
  return new RemoteError(rule, `${method} was cancelled`);
}

/** Ends the call if no answer has begun by then; tells whether it did. */
export function untilItBegins(call: ClientUnaryCall, timeoutMs: number): () => boolean {
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    call.cancel();
  }, timeoutMs);
  for (const event of ['metadata', 'status']) call.once(event, () => clearTimeout(timer));
  return () => isLate;
}

export function asLate(error: ServiceError): ServiceError {
  const late = { code: GrpcStatus.DEADLINE_EXCEEDED, details: 'no answer in time' };
  return Object.assign(error, late);
}

export function timeLeft<T extends { timeoutMs: number }>(limits: T, deadline: number): T {
  return { ...limits, timeoutMs: Math.max(1, deadline - performance.now()) };
}

/** How a stream ends that could not begin. */
export function asStatus(error: unknown): StatusObject & { cause: unknown } {
  const cause = error instanceof Error && isServiceError(error.cause) ? error.cause : null;
  const { code, details }: Pick<ServiceError, 'code' | 'details'> = cause ?? {
    code: GrpcStatus.FAILED_PRECONDITION,
    details: errorMessage(error),
  };
  return { code, details, metadata: new Metadata(), cause: error };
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
