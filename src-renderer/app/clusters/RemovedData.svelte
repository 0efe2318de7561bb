<!-- The rows of the Remove dialog that name what Raftdeck deletes with a cluster. -->
<script lang="ts">
import { onMount } from 'svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import type { AppState } from '../app-state.svelte.ts';
import { removalMessages } from './removal-messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(removalMessages);

/** Each count is undefined while it is being read, and null if it is unknown. */
let drafts = $state<number | null>();
let operations = $state<number | null>();

async function countDrafts(): Promise<number> {
  // Drafts with secret data and very large drafts are only in memory.
  const open = app.keptOf(cluster.id, 'keys')?.unsavedKeys ?? [];
  return new Set([...open, ...(await app.browserData.draftNames(storageIdOf(cluster)))]).size;
}

async function countOperations(): Promise<number | null> {
  return (await app.client.call('clusters.undoData', { clusterId: cluster.id })).operations;
}

onMount(async () => {
  const orUnknown = (count: Promise<number | null>) => count.catch(() => null);
  [drafts, operations] = await Promise.all([countDrafts(), countOperations()].map(orUnknown));
});

function textOf(count: number | null | undefined, message: 'draftsGone' | 'undoGone'): string {
  if (count === undefined) return w('counting');
  if (count === null) return w('unknown');
  return count === 0 ? w('none') : w(message, { n: count });
}
</script>

<dt>{w('drafts')}</dt>
<dd class:t-warn={drafts || drafts === null} data-testid="remove-drafts">{textOf(drafts, 'draftsGone')}</dd>
<dt>{w('undo')}</dt>
<dd class:t-warn={operations || operations === null} data-testid="remove-undo">{textOf(operations, 'undoGone')}</dd>
<dt>{w('workspace')}</dt>
<dd>{w('workspaceGone')}</dd>
