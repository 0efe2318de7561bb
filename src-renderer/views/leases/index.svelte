<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import { errorText } from '../../api/client.ts';
import Button from '../../components/Button.svelte';
import CommandLine from '../../components/CommandLine.svelte';
import EmptyState from '../../components/EmptyState.svelte';
import Notice from '../../components/Notice.svelte';
import Segments from '../../components/Segments.svelte';
import Skeleton from '../../components/Skeleton.svelte';
import TextField from '../../components/TextField.svelte';
import { etcdctl } from '../../lib/code/etcdctl.ts';
import { registerAll, useApp, useMessages } from '../../lib/context.ts';
import { formatClock, formatInteger, formatTtl, joinSentences } from '../../lib/format.ts';
import { afterLastRow } from '../../lib/last-row.svelte.ts';
import type { ViewProps } from '../../lib/view.ts';
import GrantDialog from './GrantDialog.svelte';
import { MAX_LOOKED_UP } from './key-lookup.svelte.ts';
import LeaseDrawer from './LeaseDrawer.svelte';
import LeaseList from './LeaseList.svelte';
import type { Filter } from './lease-table.svelte.ts';
import { LeasesModel } from './leases-model.svelte.ts';
import MarkedBar from './MarkedBar.svelte';
import { leasesMessages } from './messages.ts';
import OrphanBar from './OrphanBar.svelte';
import RevokeDialog from './RevokeDialog.svelte';
import type { RevokePlan } from './revoke-plan.svelte.ts';

const { cluster, client, params }: ViewProps = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const model = untrack(() => new LeasesModel(client, cluster.id));
const { table, lookup } = model;

/** The countdown interval, which is smooth enough for a meter 100 pixels wide. */
const TICK_MS = 200;

let granting = $state(false);
let revoking = $state.raw<RevokePlan | null>(null);
let search: HTMLInputElement | undefined = $state();
let list: LeaseList | undefined = $state();

const isStopped = $derived(cluster.health === 'stopped');
const hasNoQuorum = $derived(cluster.health === 'noQuorum');
const hasNoDatabase = $derived(cluster.health === 'noDatabase');
/** The reason that granting is disabled, or empty. */
const refusal = $derived.by(() => {
  if (isStopped) return w('stoppedNotice');
  if (hasNoDatabase) return app.i18n.t('cluster.noDatabase');
  if (cluster.health === 'unreachable') return app.i18n.t('cluster.unreachableWhy');
  return hasNoQuorum ? w('grantNoQuorum') : '';
});
const rows = $derived(table.visible);
const counted = (label: string, count: number, isKnown: boolean) =>
  table.loaded && isKnown ? `${label} ${formatInteger(count)}` : label;
const noKeysLabel = $derived.by(() => {
  const { noKeysCount: count, keysReadCount: read, livingCount } = table;
  const isPart = read < livingCount;
  if (isPart && !table.isPart) return w('filterNoKeysOf', { count, read });
  return counted(w('filterNoKeys'), count, !isPart);
});
const sentence = $derived.by(() => {
  if (!table.loaded) {
    const cannotLoad = isStopped || hasNoQuorum || hasNoDatabase || model.problem !== null;
    return cannotLoad ? '' : w('statusLoading');
  }
  if (table.livingCount === 0) return w('statusNone');
  const leases = w('leaseCount', { n: table.total });
  const keys = keysText(table.keyCount);
  const isKnown = table.keysReadCount === table.livingCount;
  const parts = [isKnown ? w('statusSummary', { leases, keys }) : w('statusLeases', { leases })];
  if (table.isPart) return joinSentences(...parts);
  if (table.readCount < table.livingCount) {
    parts.push(w('statusReading', { count: table.readCount, total: table.livingCount }));
  } else if (table.staleCount > 0) {
    const read = table.livingCount - table.staleCount;
    parts.push(w('statusExpiringOf', { count: table.expiringCount, read }));
  } else if (table.expiringCount > 0) {
    parts.push(w('statusExpiring', { n: table.expiringCount }));
  }
  return joinSentences(...parts);
});

$effect(() => {
  // Reopen the stream when the sort order or the filter needs leases that are off screen.
  void table.read;
  untrack(() => model.follow());
});

$effect(() => lookup.search(table.query.trim()));

onMount(() => {
  const timer = setInterval(() => model.tick(), TICK_MS);
  return () => {
    clearInterval(timer);
    model.dispose();
  };
});

// Another view can link to a lease by ID, even while this view is mounted.
$effect(() => {
  const { id } = params;
  if (id !== undefined) untrack(() => model.open(id));
});

afterLastRow(
  () => rows.length > 0,
  () => search?.focus(),
);

// The browser does not restore the focus when an open dialog is removed from the DOM.
const hasDialog = $derived(granting || revoking !== null);
$effect.pre(() => {
  if (!hasDialog) return;
  const before = document.activeElement;
  return () => {
    void tick().then(() => {
      const isControl = before instanceof HTMLElement && !before.matches('main, body');
      if (isControl && before.isConnected) before.focus();
      else list?.focus();
    });
  };
});

$effect(() =>
  registerAll(app.shortcuts, [
    {
      keys: '/',
      label: () => w('searchLabel'),
      group: () => w('title'),
      run: () => search?.focus(),
    },
    { keys: 'n', label: () => w('grant'), group: () => w('title'), run: grant },
  ]),
);
$effect(() =>
  app.offer(() => [{ id: 'leases.grant', label: () => w('grant'), icon: 'plus', run: grant }]),
);

function grant(): void {
  if (refusal === '') granting = true;
}

function revoke(ids: readonly string[]): void {
  if (ids.length === 0) return;
  const plan = model.planRevoke(ids);
  revoking = plan;
  void plan.check();
}

function keysText(count: number): string {
  return count === 0 ? w('keyNone') : w('keyCount', { n: count });
}
</script>

<div class="view" data-testid="leases-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" title={sentence} data-testid="leases-say">{sentence}</p>
    <div class="acts">
      <Button
        variant="primary"
        icon="plus"
        kbd="N"
        disabled={refusal !== ''}
        title={refusal}
        testid="leases-grant"
        onclick={grant}
      >{w('grant')}</Button>
    </div>
  </header>
  {#if isStopped && table.loaded}
    <Notice testid="leases-stopped">{w('stoppedNotice')}</Notice>
  {:else if model.problem !== null && table.loaded}
    <Notice tone="warn" testid="leases-stale">
      {w('staleNotice', { error: errorText(model.problem), time: formatClock(model.readAtMs) })}
      {#snippet action()}
        <Button size="sm" onclick={() => model.follow()}>{w('retry')}</Button>
      {/snippet}
    </Notice>
  {/if}
  <div class="split beside" class:open={table.openId !== null}>
    <div class="pane">
      <div class="bar">
        <TextField
          bind:value={table.query}
          bind:element={search}
          label={w('searchLabel')}
          hideLabel
          placeholder={w('searchPlaceholder')}
          icon="search"
          kbd="/"
          mono
          width="240px"
          testid="leases-search"
          onkeydown={(event) => {
            if (event.key === 'Escape') table.query = '';
            else if (event.key === 'ArrowDown' || event.key === 'Enter') list?.focus();
          }}
        />
        <Segments
          value={table.filter}
          label={w('filterLabel')}
          options={[
            { value: 'all' as Filter, label: counted(w('filterAll'), table.livingCount, true) },
            { value: 'expiring' as Filter, label: counted(w('filterExpiring'), table.expiringCount, !table.isPart) },
            { value: 'noKeys' as Filter, label: noKeysLabel },
          ]}
          onchange={(filter) => (table.filter = filter)}
        />
        {#if lookup.isCut}
          <span class="sm faint ell">{w('searchCut', { n: MAX_LOOKED_UP })}</span>
        {:else if table.unsearchedCount > 0}
          <span class="sm faint ell">{w('unsearched', { n: table.unsearchedCount })}</span>
        {:else if table.total > table.items.length && table.livingCount > 0}
          <span class="sm faint ell">
            {w('statusCut', { count: table.livingCount, total: table.total })}
          </span>
        {/if}
      </div>
      {#if table.filter === 'noKeys' && table.loaded}
        <OrphanBar
          search={model.check}
          unknown={table.livingCount - table.keysReadCount}
          disabled={isStopped}
        />
      {/if}
      {#if !table.loaded && isStopped}
        <EmptyState title={w('stoppedTitle')} text={w('stoppedText')} testid="leases-stopped">
          <Button onclick={() => app.navigate('overview')}>{w('openOverview')}</Button>
        </EmptyState>
      {:else if !table.loaded && (model.problem !== null || hasNoQuorum || hasNoDatabase)}
        <EmptyState
          title={w('failedTitle')}
          text={hasNoQuorum ? w('failedQuorum') : hasNoDatabase ? refusal : errorText(model.problem)}
          testid="leases-failed"
        >
          {#if hasNoQuorum}
            <Button variant="primary" onclick={() => app.navigate('overview')}>
              {w('failedWayOut')}
            </Button>
          {/if}
          <Button onclick={() => model.follow()}>{w('retry')}</Button>
        </EmptyState>
      {:else if !table.loaded}
        <Skeleton rows={10} columns={['120px', '30%', '60px', '25%']} label={w('statusLoading')} />
      {:else if table.items.length === 0}
        <EmptyState title={w('emptyTitle')} text={w('emptyText')} testid="leases-empty">
          <p class="sm faint next">{w('emptyCommand')}</p>
          <CommandLine command={etcdctl(cluster, 'lease', 'grant', '60')} />
        </EmptyState>
      {:else if rows.length === 0 && lookup.isSearching}
        <Skeleton rows={1} columns={['120px', '30%', '60px', '25%']} label={w('statusLoading')} />
      {:else if rows.length === 0}
        <EmptyState
          title={w('noMatchTitle')}
          text={table.query.trim() === '' ? '' : w('noMatchText')}
          testid="leases-none"
        >
          <Button
            onclick={() => {
              table.query = '';
              table.filter = 'all';
            }}>{w('clearSearch')}</Button>
        </EmptyState>
      {:else}
        <LeaseList bind:this={list} {model} onrevoke={revoke} />
      {/if}
      {#if table.marked.size > 0}<MarkedBar {model} onrevoke={revoke} />{/if}
    </div>
    {#if table.openId !== null}
      {@const id = table.openId}
      <LeaseDrawer
        {model}
        {id}
        item={table.open}
        reach={cluster}
        {refusal}
        onrevoke={() => revoke([id])}
        onclose={() => {
          model.close();
          list?.focus();
        }}
      />
    {/if}
  </div>
</div>

{#if granting}
  <GrantDialog
    reach={cluster}
    grant={(ttl, id) => model.grant(ttl, id)}
    ondone={(id, ttl) => {
      granting = false;
      // Open the new lease, so that the user can copy its ID.
      model.open(id);
      app.toasts.done(w('granted1', { id, ttl: formatTtl(ttl, app.i18n.language) }));
    }}
    onclose={() => (granting = false)}
  />
{:else if revoking !== null}
  <RevokeDialog
    plan={revoking}
    reach={cluster}
    ondone={(leases, keys) => {
      revoking = null;
      table.clearMarks();
      app.toasts.done(w('revoked', { n: leases, keys: keysText(keys) }));
    }}
    onclose={() => (revoking = null)}
  />
{/if}

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .split.open {
    grid-template-columns: minmax(0, 1fr) 372px;
  }
  .pane {
    container: leases / inline-size;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  .next {
    margin-bottom: var(--s-1);
  }
  @container pane (max-width: 1132px) {
    .split.open {
      grid-template-columns: minmax(0, 1fr) 332px;
    }
  }
</style>
