import { SvelteSet } from 'svelte/reactivity';
import type { ClusterSummary } from '#contract/clusters/summary.ts';

const STORAGE_PREFIX = 'raftdeck.readOnlyOffered.';
/** Makes this session's decisions reactive. */
const decided = new SvelteSet<string>();

/** A new cluster can get the id of a removed one, so the key includes the addresses. */
function keyOf({ id, endpoints, via }: ClusterSummary): string {
  return `${STORAGE_PREFIX}${id} ${via ?? endpoints[0] ?? ''}`;
}

/** Returns whether the user has already chosen the write access of a Kubernetes store. */
export function wasOffered(cluster: ClusterSummary): boolean {
  return decided.has(keyOf(cluster)) || localStorage.getItem(keyOf(cluster)) !== null;
}

export function markOffered(cluster: ClusterSummary): void {
  localStorage.setItem(keyOf(cluster), '1');
  decided.add(keyOf(cluster));
}
