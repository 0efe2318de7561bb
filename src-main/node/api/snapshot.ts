import { createHash } from 'node:crypto';
import type { SnapshotResponse } from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { CallContext, ResponseSink } from '../rpc/service.ts';
import type { Backend } from './backend.ts';
import type { ApiDeps } from './deps.ts';
import { StreamWriter } from './stream-writer.ts';

/**
 * Streams the state as an etcd database followed by its SHA-256, at the client's pace. The temporary file is removed
 * however the call ends.
 */
export async function streamSnapshot(
  backend: Backend,
  principal: Principal | undefined,
  responses: ResponseSink<SnapshotResponse>,
  { signal }: CallContext,
  { clock, counters }: Pick<ApiDeps, 'clock' | 'counters'>,
): Promise<void> {
  const startedMs = clock.nowMs();
  const snapshot = await backend.openSnapshot(signal);
  try {
    // The snapshot may hold a newer state than the one that admitted the call.
    backend.state.access.requireRoot(principal);
    const writer = new StreamWriter(responses, signal);
    const digest = createHash('sha256');
    let remainingBytes = snapshot.bytes;
    for await (const blob of snapshot.chunks) {
      digest.update(blob);
      remainingBytes -= blob.length;
      await writer.write({ header: undefined, remainingBytes, blob, version: '' });
      if (signal.aborted) return;
    }
    await writer.write({ header: undefined, remainingBytes, blob: digest.digest(), version: '' });
    counters?.snapshots.observe(clock.nowMs() - startedMs);
  } finally {
    await snapshot.close();
  }
}
