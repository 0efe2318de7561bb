import { CodedError } from '#base/errors.ts';
import { RpcError, RpcStatus } from '../../rpc/status.ts';
import { toRpcError } from '../errors.ts';

/** Errors specific to locks and elections. */
export const CONCURRENCY_ERROR_CODES = [
  'NotElected',
  'NothingElected',
  'LeaderKeyMissing',
  'SessionExpired',
] as const;
export type ConcurrencyErrorCode = (typeof CONCURRENCY_ERROR_CODES)[number];

/** Clients compare these messages exactly, so they must match etcd's (client/v3/concurrency, v3election). */
const MESSAGES: Record<ConcurrencyErrorCode, string> = {
  NotElected: 'election: not leader',
  NothingElected: 'election: no leader',
  LeaderKeyMissing: '"leader" field must be provided',
  SessionExpired: 'mutex: session is expired',
};

export function concurrencyError(code: ConcurrencyErrorCode): CodedError<ConcurrencyErrorCode> {
  return new CodedError(code, MESSAGES[code]);
}

function isConcurrencyCode(code: string): code is ConcurrencyErrorCode {
  return Object.hasOwn(MESSAGES, code);
}

/** Returns the error for a call that was cancelled while it waited. The client never receives it. */
export function callEnded(): RpcError {
  return new RpcError(RpcStatus.CANCELLED, 'context canceled');
}

/**
 * Converts errors to status UNKNOWN. etcd serves locks and elections through an internal client, which drops the status
 * and keeps only the message, except for an expired deadline.
 */
export async function withoutStatus<T>(run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof RpcError) throw error;
    if (error instanceof CodedError && isConcurrencyCode(error.code)) {
      throw new RpcError(RpcStatus.UNKNOWN, MESSAGES[error.code], { cause: error });
    }
    const mapped = toRpcError(error);
    if (!(mapped instanceof RpcError) || mapped.status === RpcStatus.DEADLINE_EXCEEDED)
      throw mapped;
    throw new RpcError(RpcStatus.UNKNOWN, mapped.message, { cause: error });
  }
}
