import type { HashKVRequest, HashKVResponse, HashRequest, HashResponse } from '#proto/etcd/rpc.ts';
import type { CallContext } from '../rpc/service.ts';
import type { Backend } from './backend.ts';

/** The compact revision that etcd reports before the first compaction. */
const NEVER_COMPACTED = -1;

export async function hash(
  backend: Backend,
  _request: HashRequest,
  { signal }: CallContext,
): Promise<HashResponse> {
  const sum = await backend.hash(signal);
  return { header: backend.header(sum.revision), hash: sum.hash };
}

export async function hashKv(
  backend: Backend,
  { revision }: HashKVRequest,
  { signal }: CallContext,
): Promise<HashKVResponse> {
  const kept = await backend.keptHash?.(revision);
  const sum = kept ?? (await backend.hashKv(revision, signal));
  return {
    header: backend.header(kept === undefined ? sum.revision : undefined),
    hash: sum.hash,
    compactRevision: sum.compactRevision === 0 ? NEVER_COMPACTED : sum.compactRevision,
    hashRevision: sum.hashRevision,
  };
}
