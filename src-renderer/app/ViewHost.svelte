<script lang="ts">
import { type Component, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import { storeIdOf } from '#common/clusters/store-id.ts';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Skeleton from '#components/Skeleton.svelte';
import type { ViewEntry } from '#components/view-entry.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { setVia, useMessages, useT } from '#lib/context.ts';
import { setIsShown } from '#lib/shown.svelte.ts';
import type { ViewParams, ViewProps } from '#lib/view.ts';
import { setViewScope } from '#lib/workspace/view-state.svelte.ts';
import { type AppState, NO_CLUSTER } from './app-state.svelte.ts';
import { pinCluster } from './pin-cluster.ts';
import { MAIN_VIEWS, preload } from './preload-views.ts';
import { aboutAppMessages } from './settings/messages.ts';
import { viewEntry } from './view-registry.ts';

interface Props {
  app: AppState;
  /** Null for the store comparison, which needs no cluster. */
  cluster: ClusterSummary | null;
  view: string;
  /** Those of the view that is shown. */
  params: ViewParams;
  isShown: boolean;
}

const { app, cluster: given, view, params, isShown }: Props = $props();
const overview = $derived(app.overview.current);
const cluster = $derived.by(pinCluster(() => given));
const t = useT();
const w = useMessages(aboutAppMessages);
setVia(() => cluster?.via);
setIsShown(() => isShown);

// The props already name the next view while this one is being destroyed.
const mounted = untrack(() => ({ clusterId: cluster?.id ?? NO_CLUSTER, view }));
setViewScope({
  get params() {
    return params;
  },
  setRouteParams: (reported, isStep) =>
    app.setRouteParams(mounted.clusterId, mounted.view, reported, isStep),
  keep: (name, make) => app.keep(mounted.clusterId, `${mounted.view}/${name}`, make),
});

const MAX_MESSAGE_CHARS = 2_000;
const MAX_STACK_CHARS = 10_000;

function stackOf(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

function detailsOf(error: unknown): string {
  const { version = '', host = '', platform = '' } = app.info ?? {};
  const where = `Raftdeck ${version}, ${host}, ${platform}, view ${view}`;
  return `${where}\n${navigator.userAgent}\n\n${stackOf(error)}\n`;
}

/** Records the error for the diagnostics. A failure here must not break the rest of the UI. */
function report(error: unknown): void {
  const message = errorText(error).slice(0, MAX_MESSAGE_CHARS);
  const stack = stackOf(error).slice(0, MAX_STACK_CHARS);
  app.client.call('app.viewBroke', { view, message, stack }).catch(() => {});
}

/** Only the store comparison is mounted without a cluster, and it accepts null. */
type ViewComponent = Component<Omit<ViewProps, 'cluster'> & { cluster: ClusterSummary | null }>;

/** Counts the times that the connection has switched to another etcd cluster. Each switch remounts the view. */
let switches = $state(0);
let shownClusterId: string | undefined;
$effect(() => {
  const id = storeIdOf(cluster) ?? shownClusterId;
  if (shownClusterId !== undefined && id !== shownClusterId) switches += 1;
  shownClusterId = id;
});

/** Keys has one model per user, so it is remounted after a login as another user. */
const reader = $derived(view === 'keys' ? cluster?.user : undefined);

const loadSnapshot: ViewEntry['load'] = () => import('#views/snapshot/index.svelte');
/** A snapshot has no nodes, so its overview describes the file. */
const loader = $derived(
  view === 'overview' && cluster?.snapshot !== undefined
    ? loadSnapshot
    : viewEntry(mounted.view).load,
);
let attempt = $state(0);
/** Svelte reruns an await block when an effect changes the route. With a promise, that would remount the view. */
let loaded = $state.raw<{ default: ViewComponent }>();
const load = $derived.by(() => {
  void attempt;
  return loader().then((module) => (loaded = module as { default: ViewComponent }));
});

/** Preloading must not compete with this view's code, or with the start of its cluster. */
const isSettled = $derived(
  loaded !== undefined && overview !== null && overview.cluster.health !== 'starting',
);

$effect(() => (isSettled ? preload(MAIN_VIEWS.map(viewEntry)) : undefined));
</script>

{#await loaded ?? load}
  <div class="view" aria-busy="true">
    <div class="view-head"></div>
    <Skeleton label={t('app.loadingView')} />
  </div>
{:then { default: View }}
  <svelte:boundary onerror={report}>
    {#key `${switches} ${reader}`}<View {cluster} {overview} client={app.client} {params} />{/key}
    {#snippet failed(error, reset)}
      <EmptyState title={t('app.viewBroke')} text={w('brokeText')} testid="view-broke">
        <pre class="broke">{errorText(error)}</pre>
        <div class="flex-row">
          <Button variant="primary" testid="view-reload" onclick={reset}>{w('reloadView')}</Button>
          <CopyButton
            text={() => detailsOf(error)}
            label={w('copyDetails')}
            withLabel
            variant="default"
            size="md"
            testid="view-details"
          />
        </div>
      </EmptyState>
    {/snippet}
  </svelte:boundary>
{:catch error}
  <EmptyState title={t('app.viewFailed')} text={app.lostSinceMs === null ? errorText(error) : t('lost.title')}>
    <Button onclick={() => attempt++}>{t('common.retry')}</Button>
  </EmptyState>
{/await}

<style>
  .broke {
    width: 100%;
    max-height: 30vh;
    margin: 0;
    overflow: auto;
    font-size: var(--text-sm);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    color: var(--fg-2);
  }
</style>
