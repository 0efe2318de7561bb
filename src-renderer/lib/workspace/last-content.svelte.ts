// Keeps what a view showed last, so that it has content on the next visit before a distant cluster has responded.

import { untrack } from 'svelte';
import { storeIdOf } from '#common/clusters/store-id.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useKept } from './view-state.svelte.ts';

export interface LastContent<T> {
  content: T;
  /** When the content was last known to be current, in Unix milliseconds. */
  atMs: number;
}

/** Identifies a store and the user who reads it. Content must not be shown under another identity than its own. */
export function identityOf(cluster: ClusterSummary): string {
  const { databaseUrl, user, tls, needsLogin } = cluster;
  return JSON.stringify([storeIdOf(cluster), databaseUrl, user, tls?.cert, needsLogin]);
}

/**
 * Returns the content of the previous visit, and records that of this one. The view must read its data again, and show
 * `<Updating>` until that has replaced the content. Nothing is returned in an outage, when no update would follow.
 *
 * `read` returns the current content, which must be bounded and must not change afterwards. It returns undefined while
 * it has nothing newer, and null to discard what is kept. Call this during component initialisation.
 */
export function useLastContent<T>(
  name: string,
  cluster: () => ClusterSummary,
  read: () => T | null | undefined,
): LastContent<T> | null {
  const kept = useKept(`content ${name}`, () => ({
    identity: '',
    last: null as LastContent<T> | null,
  }));
  const mounted = untrack(cluster);
  if (kept.identity !== identityOf(mounted)) kept.last = null;
  /** A new connection learns its cluster's ID after the view has opened. */
  let { etcdClusterId } = mounted;
  /** The identity has changed during this visit, so the content may be that of either. */
  let isMixed = false;
  const identity = $derived(identityOf(cluster()));

  $effect(() => {
    etcdClusterId ??= untrack(cluster).etcdClusterId;
    isMixed ||= identity !== identityOf({ ...mounted, etcdClusterId });
    const content = isMixed ? null : read();
    kept.identity = identity;
    if (content !== undefined) kept.last = content === null ? null : { content, atMs: Date.now() };
  });
  return mounted.health === 'healthy' || mounted.health === 'degraded' ? kept.last : null;
}
