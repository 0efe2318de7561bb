import type { Principal } from '#proto/raftdeck/internal.ts';
import { isNodeError } from '../../errors.ts';
import type { WatchSpec } from '../../mvcc/types.ts';
import { RpcStatus } from '../../rpc/status.ts';
import type { KnownState } from '../backend.ts';
import { grpcError } from '../errors.ts';

const ONE_KEY: Buffer = Buffer.alloc(0);

/** Returns the cancel reason if the principal may not watch these keys. */
export function watchRefusal(
  { access }: KnownState,
  principal: Principal | undefined,
  { key, end = ONE_KEY }: WatchSpec,
): string | undefined {
  try {
    access.requireRead(principal, key, end);
    return undefined;
  } catch (error) {
    return refusalText(error);
  }
}

/** Formats an error as Go does. etcd's client matches this exact text to decide that it must log in again. */
export function refusalText(error: unknown): string {
  if (!isNodeError(error)) throw error;
  const { status, message } = grpcError(error.code);
  return `rpc error: code = ${STATUS_NAMES[status]} desc = ${message}`;
}

const STATUS_NAMES: Readonly<Record<number, string>> = {
  [RpcStatus.INVALID_ARGUMENT]: 'InvalidArgument',
  [RpcStatus.PERMISSION_DENIED]: 'PermissionDenied',
  [RpcStatus.UNAUTHENTICATED]: 'Unauthenticated',
};
