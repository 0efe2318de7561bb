<!-- Shows the route's view of one cluster. Keys stays mounted behind the other views, so that a return needs no new layout. -->
<script lang="ts">
import { flushSync } from 'svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { afterFrame } from '#lib/after-frame.ts';
import type { ViewParams } from '#lib/view.ts';
import { identityOf } from '#lib/workspace/last-content.svelte.ts';
import type { AppState } from './app-state.svelte.ts';
import ViewHost from './ViewHost.svelte';

interface Props {
  app: AppState;
  /** Null for the store comparison, which needs no cluster. */
  cluster: ClusterSummary | null;
  view: string;
  params: ViewParams;
}

const { app, cluster, view, params }: Props = $props();

const isKeysShown = $derived(view === 'keys');
const identity = $derived(cluster && identityOf(cluster));
/** The store and the user for which Keys was last shown, or null once it has been unmounted. */
let keysIdentity: string | null = null;

const isKeysMounted = $derived.by(() => {
  if (isKeysShown) keysIdentity = identity;
  else if (keysIdentity !== identity) keysIdentity = null;
  return keysIdentity !== null;
});

/** The route that hidden Keys shows, as JSON. A return to that route is drawn first, and activates the view afterwards. */
let hiddenRoute = $state<string | null>(null);
const isKeysActive = $derived(isKeysShown && JSON.stringify(params) !== hiddenRoute);

$effect.pre(() => {
  if (isKeysActive) activate();
  else if (isKeysShown) return afterFrame(activate);
  else if (cluster === null || !isKeysMounted) hiddenRoute = null;
  else hiddenRoute = JSON.stringify(app.router.paramsOf(cluster.id, 'keys'));
  return undefined;
});

function activate(): void {
  hiddenRoute = null;
}

/** An input that follows a return immediately must find the view's shortcuts. */
function oninput(): void {
  if (isKeysShown && !isKeysActive) flushSync(activate);
}
</script>

<svelte:window onkeydowncapture={oninput} onpointerdowncapture={oninput} />

{#if !isKeysShown}
  {#key view}<ViewHost {app} {cluster} {view} {params} isShown />{/key}
{/if}
{#if isKeysMounted}
  <div class="kept" hidden={!isKeysShown}>
    <ViewHost {app} {cluster} view="keys" {params} isShown={isKeysActive} />
  </div>
{/if}

<style>
  .kept {
    height: 100%;
  }
  /* Unlike `display: none`, this keeps the styles and the layout of the content. */
  .kept[hidden] {
    display: block;
    height: 0;
    content-visibility: hidden;
  }
</style>
