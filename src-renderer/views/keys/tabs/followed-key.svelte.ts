import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { useApp } from '#lib/context.ts';
import { whileShown } from '#lib/shown.svelte.ts';
import { LiveKey } from '../detail/live-key.svelte.ts';
import { OpenKey } from '../detail/open-key.svelte.ts';
import type { SeenKeys } from '../detail/seen-keys.ts';

/** Reads a key outside the detail pane, and follows it where the cluster can be watched. */
export class FollowedKey {
  readonly opened: OpenKey;
  readonly live: LiveKey;

  /** Must be called during component initialisation. A null key reads nothing, and a null revision is the latest. */
  constructor(
    client: ContractClient,
    clusterId: string,
    seen: SeenKeys,
    target: () => { key: Uint8Array | null; revision: number | null },
    rereadMs?: number,
  ) {
    const app = useApp();
    const opened = new OpenKey(client, clusterId, seen);
    this.opened = opened;
    this.live = new LiveKey(client, clusterId, rereadMs);
    const { key, revision } = $derived(target());
    const isLive = $derived(revision === null && app.cluster !== null && can(app.cluster, 'watch'));
    whileShown(() => {
      if (key === null) return undefined;
      opened.pinned = revision;
      untrack(() => void opened.open(key));
      return () => opened.close();
    });
    whileShown(() => {
      if (key === null || !isLive || opened.isDenied) return undefined;
      return untrack(() => this.live.followKey(key, () => opened.update(), opened.revisionOfRead));
    });
  }
}
