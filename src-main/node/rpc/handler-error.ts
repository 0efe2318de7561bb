import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { CANCELLED, RpcError, RpcStatus } from './status.ts';

/**
 * Converts a handler's rejection to the call's status. Unless the call was aborted, anything but an RpcError is a bug
 * and is logged.
 */
export function handlerError(
  logger: Logger,
  path: string,
  error: unknown,
  aborted: boolean,
): RpcError {
  if (error instanceof RpcError) return error;
  if (aborted) return CANCELLED;
  logger.error('a handler failed', {
    method: path,
    error: errorMessage(error),
    stack: error instanceof Error ? error.stack : undefined,
  });
  return new RpcError(RpcStatus.INTERNAL, `internal error: ${errorMessage(error)}`);
}
