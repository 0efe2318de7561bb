<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { formatLeaseId, leaseIdReadings } from '#contract/leases/lease-id.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock, formatTtl, joinSentences } from '#lib/format.ts';
import { hasOutage } from '#lib/outage.svelte.ts';
import type { ViewProps } from '#lib/view.ts';
import { useLastContent } from '#lib/workspace/last-content.svelte.ts';
import { keepFields, useRouteParams } from '#lib/workspace/view-state.svelte.ts';
import GrantDialog from './GrantDialog.svelte';
import LeasesPane from './LeasesPane.svelte';
import { LeasesModel } from './leases-model.svelte.ts';
import LocksPane from './locks/LocksPane.svelte';
import { type LockItem, LocksModel } from './locks/locks-model.svelte.ts';
import { locksMessages } from './locks/messages.ts';
import { leasesMessages } from './messages.ts';
import PausedHolders from './PausedHolders.svelte';
import RevokeDialog from './RevokeDialog.svelte';
import type { RevokePlan } from './revoke-plan.svelte.ts';
import { keysText, leasesSummary, locksSummary, omissionText, type Sentence } from './summary.ts';

const { cluster, client, overview, params }: ViewProps = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const model = untrack(() => new LeasesModel(client, cluster.id));
const { table } = model;
const { clock } = table;
const l = useMessages(locksMessages);
const access = useAccess();
clock.isFrozen = untrack(() => !can(cluster, 'live'));
$effect.pre(() => {
  const stores = cluster.kubernetes?.prefixes ?? [];
  if (stores.join() !== table.stores.join()) table.stores = stores;
});
const locks = untrack(() => new LocksModel(client, cluster.id, clock));

const last = useLastContent(
  'leases',
  () => cluster,
  () =>
    table.loaded && !table.showsEarlier ? { items: table.items, total: table.total } : undefined,
);
untrack(() => {
  // A linked lease that the earlier list lacks would be shown as gone.
  const [linked] = leaseIdReadings(params.id ?? '');
  const hasLinked =
    linked === undefined || last?.content.items.some(({ row }) => row.id === linked);
  if (last !== null && hasLinked) table.showEarlier(last.content);
});

type Tab = 'leases' | 'locks';
let tab = $state<Tab>('leases');
const canWrite = $derived(can(cluster, 'write') && access.canWriteSome());
const isWritable = $derived(canWrite && !cluster.readOnly);
/** The list of leases marks holders and waiters too, once it has shown the key of a lock. */
let hasSeenLock = $state(false);
const followsLocks = $derived(tab === 'locks' || hasSeenLock);

/** The countdown interval, which is smooth enough for a meter 100 pixels wide. */
const TICK_MS = 200;

let granting = $state(false);
let revoking = $state.raw<RevokePlan | null>(null);
/** The lock whose holder's lease is being revoked. */
let released = $state.raw<LockItem>();
let search: HTMLInputElement | undefined = $state();
let list: LeasesPane | undefined = $state();

const isStopped = $derived(cluster.health === 'stopped');
const hasNoQuorum = $derived(cluster.health === 'noQuorum');
const hasNoDatabase = $derived(cluster.health === 'noDatabase');
/** The reason that granting is disabled, or empty. */
const refusal = $derived.by(() => {
  if (isStopped) return w('stoppedNotice');
  if (cluster.readOnly) return app.i18n.t('cluster.readOnlyWhy');
  if (hasNoDatabase) return app.i18n.t('cluster.noDatabase');
  if (cluster.needsLogin) return app.i18n.t('login.required');
  if (cluster.health === 'unreachable') return app.i18n.t('cluster.unreachableWhy');
  return hasNoQuorum ? w('grantNoQuorum') : '';
});
const isDown = $derived(
  isStopped || hasOutage(cluster) || cluster.needsLogin === true || app.lostSinceMs !== null,
);
const sentences = $derived.by((): Sentence[] => {
  if (clock.haltedAtMs !== null) {
    const time = formatClock(clock.haltedAtMs);
    if (isStopped) return [{ text: w('stoppedNotice') }];
    if (hasOutage(cluster)) return [{ text: w('haltedInOutage', { time }) }];
    return [{ text: w(cluster.needsLogin ? 'haltedLogin' : 'halted', { time }), tone: 'warn' }];
  }
  if (tab === 'locks') return locksSummary(locks, l);
  if (table.loaded) return leasesSummary(table, w);
  return isDown || model.problem !== null ? [] : [{ text: w('statusLoading') }];
});

$effect(() => {
  // Reopen the stream when the sort order or the filter needs leases that are off screen.
  void [table.read, table.withKeys];
  untrack(() => model.followLeases());
});

$effect(() => {
  // Finding all locks reads every lease a second time, which badges do not justify in a large cluster.
  if (hasSeenLock || table.areMany) return;
  hasSeenLock = table.items.some(({ row }) => row.hasLockKey);
});

$effect(() => {
  if (!followsLocks) return;
  untrack(() => locks.followLocks());
  return () => locks.stop();
});

$effect(() => {
  const prefix = tab === 'locks' ? locks.prefix : '';
  return untrack(() => locks.lookUp(prefix));
});

$effect(() => {
  const { words } = table;
  if (tab !== 'leases' || words.length === 0) return undefined;
  return untrack(() => model.search(words));
});

$effect.pre(() => {
  clock.isPaused = cluster.isLeaseExpiryPaused === true;
  clock.isDown = isDown || (tab === 'locks' && locks.problem !== null);
  const times = (overview?.nodes ?? []).flatMap((node) => node.latencyMs ?? []);
  clock.roundTripMs = times.length === 0 ? 0 : Math.min(...times);
});

onMount(() => {
  const timer = setInterval(() => model.tick(), TICK_MS);
  return () => {
    clearInterval(timer);
    model.dispose();
  };
});

// The route has only the place within the shown tab.
keepFields('leases', table, ['query', 'filter', 'chosenSort', 'descending', 'marked', 'omission']);
keepFields('locks', locks, ['query', 'chosenId']);
useRouteParams({
  read: () => {
    if (tab === 'locks') return { tab, search: locks.query, lock: locks.chosenId };
    const { query, filter, openId } = table;
    return { search: query, filter: filter === 'all' ? null : filter, id: openId };
  },
  apply: (params) => {
    const { search = '', filter, id, lock } = params;
    tab = params.tab === 'locks' || lock !== undefined ? 'locks' : 'leases';
    if (tab === 'locks') {
      locks.query = search;
      locks.chosenId = lock ?? locks.chosenId;
      return;
    }
    table.query = search;
    table.filter =
      filter === 'expiring' || filter === 'noKeys' || filter === 'ended' ? filter : 'all';
    if (id === undefined) model.close();
    else model.openNamed(id);
  },
  steps: ['tab', 'id'],
});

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

const group = () => w('title');
useShortcuts(group, () => [
  {
    keys: '/',
    label: () => w('searchLabel'),
    run: () => search?.focus(),
  },
  { keys: 'n', label: () => w('grant'), run: grant },
]);
usePalette(() => [
  ...(canWrite ? [{ id: 'leases.grant', label: () => w('grant'), icon: 'plus', run: grant }] : []),
  { id: 'leases.locks', label: () => l('title'), icon: 'lock', run: () => show('locks') },
]);

function show(next: Tab): void {
  tab = next;
}

/** Clears the filter, which may hide the lease. */
function showLease(id: string): void {
  table.query = '';
  table.filter = 'all';
  model.open(id);
  show('leases');
}

function grant(): void {
  if (canWrite && refusal === '') granting = true;
}

function revoke(ids: readonly string[], lock?: LockItem): void {
  if (ids.length === 0 || !isWritable) return;
  const plan = model.planRevoke(ids);
  revoking = plan;
  released = lock;
  void plan.check();
}
</script>

{#snippet holders(lease: string)}<PausedHolders {client} {cluster} {lease} />{/snippet}

<div class="view" data-testid="leases-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" title={joinSentences(...sentences.map(({ text }) => text))} data-testid="leases-say">
      {#each sentences as { text, tone }, index (index)}
        {index > 0 && app.i18n.language === 'en' ? ' ' : ''}<span class={tone && `t-${tone}`}>{text}</span>
      {/each}
    </p>
    <Updating atMs={last !== null && tab === 'leases' && table.showsEarlier ? last.atMs : null} />
    <div class="acts">
      <Segments
        value={tab}
        label={l('show')}
        options={[
          { value: 'leases' as Tab, label: w('title') },
          { value: 'locks' as Tab, label: l('title') },
        ]}
        testid="leases-tab"
        onchange={show}
      />
      {#if canWrite}
        <Button
          variant="primary"
          icon="plus"
          kbd="N"
          disabled={refusal !== ''}
          title={refusal}
          testid="leases-grant"
          onclick={grant}
        >{w('grant')}</Button>
      {/if}
    </div>
  </header>
  {#if tab === 'locks'}
    <LocksPane
      bind:search
      model={locks}
      {holders}
      {cluster}
      onrevoke={isWritable ? (id, lock) => revoke([id], lock) : null}
      onlease={showLease}
    />
  {:else}
    <LeasesPane bind:this={list} bind:search {model} {cluster} {refusal} {isWritable} roles={locks.roles} onrevoke={revoke} />
  {/if}
</div>

{#if granting}
  <GrantDialog
    clusterId={cluster.id}
    clientSettings={cluster}
    grant={(ttl, id) => model.grant(ttl, id)}
    ondone={(id, ttl) => {
      // Open the new lease, so that the user can copy its ID.
      showLease(id);
      app.toasts.done(w('granted1', { id: formatLeaseId(id), ttl: formatTtl(ttl, app.i18n.language) }));
    }}
    onclose={() => (granting = false)}
  />
{:else if revoking !== null}
  <RevokeDialog
    omission={revoking.ids.length > 1 ? omissionText(table, w) : ''}
    plan={revoking}
    lock={released?.name}
    {holders}
    clientSettings={cluster}
    ondone={(ids, keys) => {
      table.clearMarks();
      table.removeRevoked(ids);
      if (ids.includes(table.openId ?? '')) model.close();
      app.toasts.done(w('revoked', { n: ids.length, keys: keysText(keys, w) }));
    }}
    onclose={() => (revoking = null)}
  />
{/if}

<style>
  /* In a narrow pane the summary gets its own line below the actions. */
  @container pane (max-width: 620px) {
    .view-head {
      flex-wrap: wrap;
      padding-block: var(--s-1);
      row-gap: 0;
    }
    .view-head .say {
      flex-basis: 100%;
      order: 1;
    }
  }
</style>
