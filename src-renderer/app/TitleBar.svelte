<script lang="ts">
import ExactText from '#components/ExactText.svelte';
import Icon from '#components/Icon.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { displayText } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
import { clusterTone, kindText, statusDetails, statusText } from '#lib/health.ts';
import { showsOutageNotice } from '#lib/outage.svelte.ts';
import { formatRoute } from '#stores/router.svelte.ts';
import type { AppState } from './app-state.svelte.ts';
import CurrentUser from './CurrentUser.svelte';
import ClusterBadges from './clusters/ClusterBadges.svelte';
import ClusterMenu from './clusters/ClusterMenu.svelte';
import { titleMenu } from './clusters/cluster-menu.ts';
import FaultsIndicator from './FaultsIndicator.svelte';
import HiddenValuesSwitch from './HiddenValuesSwitch.svelte';
import LeaseExpirySwitch from './LeaseExpirySwitch.svelte';

const { app, onjump }: { app: AppState; onjump: () => void } = $props();
const t = useT();

let menuOpen = $state(false);
let anchor: HTMLButtonElement | undefined = $state();

const cluster = $derived(app.cluster);
const clusterId = $derived(cluster?.id);
const kind = $derived(cluster === null ? '' : kindText(cluster, t));
/** The cluster's state is unknown while the main process is disconnected, so it gets no colour. */
const isStale = $derived(app.connection.lostSinceMs !== null);
const tone = $derived(cluster === null || isStale ? 'plain' : clusterTone(cluster));
const status = $derived(cluster === null || isStale ? '' : statusText(cluster, app.i18n));
const details = $derived(cluster === null || isStale ? [] : statusDetails(cluster, app.i18n));
/** The notice below the title bar then gives the status. */
const isReportedBelow = $derived(
  app.router.route.kind === 'cluster' && showsOutageNotice(cluster, app.router.route.view),
);
/** The response time of the slowest member that responds. */
const latencyMs = $derived.by(() => {
  if (cluster === null || isStale || can(cluster, 'snapshot')) return null;
  if (cluster.health !== 'healthy' && cluster.health !== 'degraded') return null;
  const times = (app.overview.current?.nodes ?? []).flatMap((node) => node.latencyMs ?? []);
  return times.length === 0 ? null : Math.max(...times);
});

// Closes the menu when the cluster changes, so that an action cannot hit the wrong cluster.
$effect(() => {
  void clusterId;
  menuOpen = false;
});
</script>

<header class="title">
  <div class="left flex min-w-0 items-center">
  <div class="brand" aria-hidden="true">
    <svg width="20" height="20" viewBox="0 0 20 20" fill="none" stroke="currentColor" stroke-width="1.5">
      <path d="M10 5.500 5 14.200M10 5.500l5 8.700M6.200 15h7.600" />
      <circle cx="10" cy="4" r="2" fill="currentColor" /><circle cx="4.200" cy="15" r="2" />
      <circle cx="15.800" cy="15" r="2" />
    </svg>
  </div>
  {#if cluster === null}
    <b class="name strong">{t('app.name')}</b>
  {:else}
    <button
      bind:this={anchor}
      type="button"
      class="where"
      aria-haspopup="menu"
      aria-expanded={menuOpen}
      data-testid="cluster-menu"
      onclick={() => {
        menuOpen = !menuOpen;
      }}
    >
      {#if cluster.color !== null}
        <span class="mark" style:background="var(--mark-{cluster.color})"></span>
      {/if}
      <b class="strong ell"><ExactText shown={displayText(cluster.name)} /></b>
      <span class="kind" title={cluster.test ? t('cluster.testOwner', { pid: String(cluster.test.pid), cwd: cluster.test.cwd }) : cluster.endpoints.join('\n')}>{kind}</span>
      <Icon name="down" size={14} />
    </button>
    <ClusterMenu
      {app}
      {cluster}
      items={titleMenu(app, cluster)}
      open={menuOpen}
      {anchor}
      onclose={() => {
        menuOpen = false;
      }}
    />
  {/if}
  {#if cluster !== null}<ClusterBadges {cluster} />{/if}
  </div>
  <button type="button" class="jump hstack" data-testid="open-palette" onclick={onjump}>
    <Icon name="search" size={14} />
    <span class="words ell">{t('app.jump')}</span>
    <kbd class="kbd ml-auto">{app.shortcuts.display('mod+k')}</kbd>
  </button>
  <div class="end hstack">
  {#if app.hidesValues}<HiddenValuesSwitch />{/if}
  {#if cluster !== null}
    {#if !isStale && cluster.isLeaseExpiryPaused}<LeaseExpirySwitch {app} {cluster} />{/if}
    <CurrentUser {app} {cluster} />
    <div
      class={['right hstack', tone]}
      role="status"
      aria-label={t('app.status')}
      data-testid="cluster-health"
      data-health={cluster.health}
    >
      {#if tone === 'ok'}<Icon name="check" size={14} />{:else if tone !== 'plain'}<Icon name="alert" size={14} />{/if}
      {#if isReportedBelow}
        <span class="sr-only" title={details.join('\n')}>{status}</span>
      {:else if (tone === 'warn' || tone === 'danger') && can(cluster, 'overview')}
        <a class="ell" href={formatRoute(app.router.routeTo(cluster.id, 'overview'))} title={details.join('\n')}>{status}</a>
      {:else}
        <span class="ell" title={details.join('\n')}>{status}</span>
      {/if}
    </div>
    {#if latencyMs !== null}
      <span class="latency num" title={t('app.latency')} data-testid="cluster-latency">{t('app.latencyShort', { time: formatLatency(latencyMs) })}</span>
    {/if}
    {#if !isStale}{#key cluster.id}<FaultsIndicator {app} {cluster} />{/key}{/if}
  {/if}
  </div>
</header>

<style>
  /* The sides shrink, so that the search stays centred and nothing overlaps it. */
  .title {
    grid-area: title;
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto minmax(0, 1fr);
    align-items: center;
    column-gap: var(--s-3);
    padding-right: var(--s-3);
    background: var(--bg-1);
    border-bottom: 1px solid var(--line-1);
  }
  .left > :global(.badge) {
    flex: none;
  }
  .brand {
    display: grid;
    place-items: center;
    flex: none;
    width: 36px;
    padding-left: var(--s-4);
    color: var(--fg-2);
  }
  .name {
    padding-left: var(--s-2);
  }
  .where {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
    min-width: 0;
    height: var(--h-control);
    padding: 0 var(--s-2);
    border-radius: var(--r-2);
    white-space: nowrap;
    line-height: var(--h-control);
  }
  .mark {
    align-self: center;
    flex: none;
    width: 10px;
    height: 10px;
    border-radius: 2px;
  }
  .where:hover {
    background: var(--bg-2);
  }
  .where :global(svg) {
    align-self: center;
    color: var(--fg-3);
  }
  .kind {
    /* It takes only the space that the name leaves. */
    flex: 1 1 0;
    overflow: hidden;
    text-overflow: ellipsis;
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
  .jump {
    width: min(380px, 28vw);
    height: 26px;
    padding: 0 var(--s-2);
    border: 1px solid var(--line-2);
    border-radius: var(--r-2);
    background: var(--bg-0);
    color: var(--fg-3);
    font-size: var(--text-sm);
  }
  .jump:hover {
    border-color: var(--line-3);
  }
  /* At 200% zoom the shortcut replaces the label. */
  @media (max-width: 800px) {
    .jump {
      width: auto;
    }
    .words {
      position: absolute;
      width: 1px;
      clip-path: inset(50%);
    }
  }
  .end {
    justify-content: flex-end;
    min-width: 0;
  }
  .right {
    justify-content: flex-end;
    gap: 6px;
    min-width: 0;
    font-size: var(--text-sm);
    color: var(--fg-2);
  }
  .right a {
    color: inherit;
  }
  /* The minimum width keeps the status in place while the number changes. */
  .latency {
    flex: none;
    min-width: 7.5em;
    font-size: var(--text-sm);
    color: var(--fg-3);
    white-space: nowrap;
  }
  /* The name of a problem needs the space more. */
  @media (max-width: 1200px) {
    .right:is(.warn, .danger) + .latency {
      display: none;
    }
  }
  .right :global(svg) {
    flex: none;
  }
  .right.ok :global(svg) {
    color: var(--fg-3);
  }
  .right.warn {
    color: var(--warn);
  }
  .right.danger {
    color: var(--danger);
    font-weight: var(--weight-medium);
  }
</style>
