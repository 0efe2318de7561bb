<script lang="ts">
import { onMount, untrack } from 'svelte';
import { useMessages } from '#lib/context.ts';
import type { ViewProps } from '#lib/view.ts';
import { keepFields, useScroll } from '#lib/workspace/view-state.svelte.ts';
import { storageMessages } from './messages.ts';
import UsageMap from './usage/UsageMap.svelte';
import UsageTable from './usage/UsageTable.svelte';
import { UsageModel } from './usage/usage-model.svelte.ts';

const { cluster, client }: ViewProps = $props();
const w = useMessages(storageMessages);
const scroll = useScroll('page');
const usage = untrack(() => new UsageModel(client, cluster.id));
keepFields('usage', usage, ['folder', 'order']);

const MAP_PX = 280;

let map: ReturnType<typeof UsageMap> | undefined = $state();

// Scanning a file puts no load on a cluster, so it starts without a request.
onMount(() => {
  let isMounted = true;
  void usage.load().then(() => {
    if (isMounted && usage.state === 'idle') usage.scan();
  });
  return () => {
    isMounted = false;
    usage.dispose();
  };
});
</script>

<div class="view" data-testid="storage-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="storage-say">{w('summarySnapshot')}</p>
  </header>
  <div class="content fill-scroll" {@attach scroll.attach}>
    <UsageMap bind:this={map} model={usage} view={null} heightPx={MAP_PX} />
    {#if usage.report !== null && usage.report.totals.versions > 0}
      <UsageTable model={usage} report={usage.report} onopen={(entry) => map?.open(entry)} />
    {/if}
  </div>
</div>
