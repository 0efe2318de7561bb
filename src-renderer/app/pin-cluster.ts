import { untrack } from 'svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';

/**
 * Returns a getter that follows the updates of the cluster that `current` returns now, and never returns another one.
 * A prop is read from the parent at each use, so code that continues after an `await` or in a toast would otherwise get
 * whichever cluster has replaced its own.
 */
export function pinCluster<C extends ClusterSummary | null>(current: () => C): () => C {
  let pinned = untrack(current);
  return () => {
    const now = current();
    if (now && pinned && storageIdOf(now) === storageIdOf(pinned)) pinned = now;
    return pinned;
  };
}
