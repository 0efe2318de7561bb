<script lang="ts">
import { untrack } from 'svelte';
import IconButton from '#components/controls/IconButton.svelte';
import ExactText from '#components/ExactText.svelte';
import Icon from '#components/Icon.svelte';
import type { Anchor } from '#components/overlays/Popover.svelte';
import UnsavedDot from '#components/UnsavedDot.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages, useT } from '#lib/context.ts';
import { clusterTone, kindText, statusDetails } from '#lib/health.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClusterGroupHeading from './ClusterGroupHeading.svelte';
import ClusterMenu from './ClusterMenu.svelte';
import { clusterGroups, isTemporary } from './cluster-groups.ts';
import { splitName } from './cluster-name.ts';
import { FoldedGroups } from './folded-groups.ts';
import { guardMessages } from './guard-messages.ts';

const { app, temporary = false }: { app: AppState; temporary?: boolean } = $props();
const t = useT();
const guardText = useMessages(guardMessages);

const currentId = $derived(app.cluster?.id ?? null);
const listed = $derived(app.clusters.list.filter((cluster) => isTemporary(cluster) === temporary));
const groups = $derived(clusterGroups(listed));
const groupNames = $derived([...new Set(app.clusters.list.flatMap(({ group }) => group ?? []))]);
const folded = untrack(() => new FoldedGroups(app.workspace.shared));
const names = $derived(app.clusters.list.map(({ name }) => name));
/** The states are unknown while the main process is disconnected. */
const isStale = $derived(app.lostSinceMs !== null);

function describe(cluster: ClusterSummary): string {
  return [
    `${cluster.name} (${kindText(cluster, t)})`,
    cluster.skipsTlsVerification && t('cluster.unverified'),
    cluster.group,
    app.unsaved.has(cluster) && t('cluster.unsaved'),
    ...(isStale ? [] : statusDetails(cluster, app.i18n)),
    cluster.readOnly ? t('cluster.readOnly') : cluster.guarded && guardText('guarded'),
  ]
    .filter(Boolean)
    .join(', ');
}

let menu = $state.raw<{ clusterId: string; anchor: Anchor } | null>(null);
const menuCluster = $derived(menu && app.clusters.byId(menu.clusterId));

/** Opens the menu below the entry, so that the name of the cluster that it acts on stays visible. */
function openMenu(
  event: (MouseEvent | KeyboardEvent) & { currentTarget: HTMLElement },
  clusterId: string,
): void {
  event.preventDefault();
  const entry = event.currentTarget;
  const isPointed = event instanceof MouseEvent && (event.button === 2 || event.ctrlKey);
  const { left, top, height } = entry.getBoundingClientRect();
  const at = new DOMRect(isPointed ? event.clientX : left, top, 0, height);
  menu = { clusterId, anchor: { focus: () => entry.focus(), getBoundingClientRect: () => at } };
}

// A cluster that is added later may get the id of a removed one.
$effect(() => {
  if (menuCluster === null) menu = null;
});

const count = $derived(listed.length);

/** Scrolls to the open cluster if it was selected elsewhere, such as in the palette, or an import has moved it. */
function reveal(entry: HTMLElement): void {
  void count;
  entry.scrollIntoView({ block: 'nearest' });
}
</script>

{#snippet entry(cluster: ClusterSummary)}
  {@const tone = isStale ? 'plain' : clusterTone(cluster)}
  {@const isCurrent = cluster.id === currentId}
  {@const [start, end] = splitName(cluster.name, names)}
  <li {@attach isCurrent ? reveal : undefined}>
    <button
      type="button"
      class="sidebar-item"
      aria-current={isCurrent ? 'page' : undefined}
      aria-label={describe(cluster)}
      title={describe(cluster)}
      data-testid="sidebar-{cluster.name}"
      class:has-menu={cluster.id === menu?.clusterId}
      onclick={() => app.switchTo(cluster.id)}
      oncontextmenu={(event) => openMenu(event, cluster.id)}
      onkeydown={(event) => event.shiftKey && event.key === 'F10' && openMenu(event, cluster.id)}
    >
      {#if cluster.color !== null}
        <span class="mark" style:background="var(--mark-{cluster.color})"></span>
      {/if}
      <span class={['state', tone]}>
        {#if cluster.needsLogin && !isStale}<Icon name="user" size={14} />
        {:else if tone === 'danger' || tone === 'warn'}<Icon name="alert" size={14} />
        {:else if can(cluster, 'snapshot')}<Icon name="file" size={14} />
        {:else}<span class="dot"></span>{/if}
      </span>
      <span class="name grow nowrap flex"><span class="ell"><ExactText shown={displayText(start)} /></span><span class="end ell">{end}</span></span>
      {#if app.unsaved.has(cluster)}<UnsavedDot testid="sidebar-unsaved" />{/if}
      <span class="protections">
        {#if cluster.skipsTlsVerification}<Icon name="shieldOff" size={13} />{/if}
        {#if cluster.readOnly && !can(cluster, 'snapshot')}<Icon name="lock" size={13} />
        {:else if cluster.guarded}<Icon name="shield" size={13} />{/if}
      </span>
    </button>
  </li>
{/snippet}

{#snippet list()}
  <ul>
    {#each groups as { name, clusters }, index (name ?? index)}
      {@const isFolded = name !== null && folded.has(name)}
      {#if name !== null}
        <li><ClusterGroupHeading {app} {name} {clusters} {isFolded} ontoggle={() => folded.toggle(name, groupNames)} /></li>
      {:else if index > 0 && groups[index - 1]?.name !== null}
        <li class="rule" aria-hidden="true"></li>
      {/if}
      {#each clusters as cluster (cluster.id)}
        {#if !isFolded || cluster.id === currentId}{@render entry(cluster)}{/if}
      {/each}
    {/each}
  </ul>
{/snippet}

{#if temporary}
  <div class="temporary flex-column">
    {#if count > 0}
      <p class="head ell wide-only">{t('app.temporaryClusters')}</p>
      {@render list()}
    {/if}
  </div>
{:else}
  <nav class="cluster-list" aria-label={t('app.clusters')}>
    <div class="head">
      <span class="ell">{t('app.clusters')}</span>
      <IconButton
        icon="plus"
        size="sm"
        label={t('app.addCluster')}
        testid="add-cluster"
        onclick={() => app.router.navigate({ kind: 'add' })}
      />
    </div>
    {@render list()}
  </nav>
{/if}
{#if menu !== null && menuCluster !== null}
  {#key menu}<ClusterMenu {app} cluster={menuCluster} open anchor={menu.anchor} onclose={() => (menu = null)} />{/key}
{/if}

<style>
  .cluster-list {
    display: flex;
    flex-direction: column;
    /* The heading and one cluster. */
    min-height: 68px;
  }
  /* Its size never depends on its entries. It keeps space for the heading and one cluster, and takes what is left. */
  .temporary {
    flex: 1 0 68px;
    margin-inline: calc(-1 * var(--s-2));
    contain: size;
  }
  @media (max-height: 600px) {
    .temporary:not(:has(ul)) {
      flex-basis: 0;
    }
  }
  .head {
    display: flex;
    flex: none;
    align-items: center;
    justify-content: space-between;
    height: 32px;
    padding: var(--s-1) var(--s-2) 0 var(--s-4);
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  /* The list takes the height that the views leave, and scrolls beyond that. */
  ul {
    margin-bottom: var(--s-2);
    padding: 0 var(--s-2);
    overflow: hidden auto;
  }
  li {
    position: relative;
  }
  .has-menu {
    outline: 1px solid var(--accent);
    outline-offset: -1px;
  }
  .rule {
    margin: var(--s-1) var(--s-2);
    border-top: 1px solid var(--line-1);
  }
  .mark {
    position: absolute;
    inset: 6px auto 6px 0;
    width: 3px;
    border-radius: 2px;
  }
  .state {
    display: grid;
    flex: none;
    place-items: center;
    width: 16px;
    color: var(--fg-3);
  }
  /* Hollow unless the cluster is known to be healthy. */
  .dot {
    width: 8px;
    height: 8px;
    border: 1.5px solid;
    border-radius: 50%;
  }
  .ok .dot {
    color: var(--ok);
    background: var(--ok);
  }
  .warn {
    color: var(--warn);
  }
  .danger {
    color: var(--danger);
  }
  .end {
    flex: none;
    max-width: 75%;
  }
  @media (max-width: 800px) {
    .name {
      display: block;
      overflow: hidden;
      text-overflow: ellipsis;
    }
  }
  .protections {
    display: flex;
    gap: 2px;
    color: var(--warn);
  }
  .protections:not(:has(*)) {
    display: none;
  }
</style>
