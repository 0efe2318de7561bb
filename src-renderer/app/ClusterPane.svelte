<script lang="ts">
import { untrack } from 'svelte';
import { clusterLabel } from '../lib/cluster-label.ts';
import { setAppContext } from '../lib/context.ts';
import type { AppState } from './app-state.svelte.ts';
import IdentityNotice from './clusters/IdentityNotice.svelte';
import PaneHead from './PaneHead.svelte';
import type { Pane } from './panes.svelte.ts';
import { viewOf } from './sections.ts';
import ViewHost from './ViewHost.svelte';

const { app, pane }: { app: AppState; pane: Pane } = $props();
// The pane replaces the app as the context of its children, so that navigation stays inside the pane.
setAppContext(untrack(() => pane));

const { cluster, route } = $derived(pane);
const view = $derived(viewOf(cluster, route.view));

// The overview and fault streams follow the pane's route.
$effect(() => {
  pane.overview.follow(cluster?.id ?? null);
  pane.injected.follow(cluster);
});
</script>

<section class="pane" tabindex="-1" aria-label={cluster === null ? undefined : clusterLabel(cluster, app.i18n)} data-pane={pane.id} data-testid="pane-{pane.id}">
  {#if cluster !== null}
    <PaneHead
      clusters={app.clusters.list}
      {cluster}
      {view}
      onchoose={(clusterId, view) => pane.goTo(clusterId, view)}
      onclose={() => app.panes.close(pane)}
    />
    <IdentityNotice {app} {cluster} />
    <div class="view-place">
      {#key `${cluster.id}/${view}/${cluster.databaseUrl ?? ''}`}
        <ViewHost
          {app}
          {cluster}
          {view}
          overview={pane.overview.current}
          params={route.params}
        />
      {/key}
    </div>
  {/if}
</section>

<style>
  .pane {
    display: flex;
    flex-direction: column;
    flex: 1;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
    border-left: 1px solid var(--line-2);
    container: pane / inline-size;
  }
  .view-place {
    flex: 1;
    min-width: 0;
    min-height: 0;
  }
</style>
