import type { CompactionRequest, CompactionResponse } from '#proto/etcd/rpc.ts';
import type { ApplyContext } from './context.ts';

/** Rejects reads below the revision from now on. The rows are deleted later, in slices. */
export function applyCompaction(
  { compactor }: ApplyContext,
  { revision }: CompactionRequest,
): CompactionResponse {
  compactor.schedule(revision);
  return { header: undefined };
}
