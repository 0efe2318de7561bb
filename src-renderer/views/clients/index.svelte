<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { ContractCallError, errorText } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import Updating from '#components/Updating.svelte';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { hasOutage } from '#lib/outage.svelte.ts';
import type { ViewProps } from '#lib/view.ts';
import { useLastContent } from '#lib/workspace/last-content.svelte.ts';
import { keepFields, useRouteParams } from '#lib/workspace/view-state.svelte.ts';
import ClientNav from './ClientNav.svelte';
import ClientPanel from './ClientPanel.svelte';
import { sharedNames } from './client-names.ts';
import { clientsMessages } from './messages.ts';
import RequestPane from './RequestPane.svelte';
import { RecordingSwitch } from './recording-switch.svelte.ts';
import { RequestList } from './request-list.svelte.ts';
import { RequestSearch } from './request-search.svelte.ts';

const { cluster, client }: ViewProps = $props();
const app = useApp();
const w = useMessages(clientsMessages);
// The view is remounted when the cluster changes.
const clusterId = untrack(() => cluster.id);
const recording = app.keep(
  clusterId,
  'clients',
  () => new RecordingSwitch(client, clusterId, () => w('rec')),
);
const requests = new RequestList();
const search = new RequestSearch();
keepFields('requests', requests, ['isScrolled']);
keepFields('search', search, ['hidden', 'foldsRenewals']);
useRouteParams({
  read: () => ({ ...search.params, request: requests.selectedSeq?.toString() }),
  apply: (params) => {
    search.applyParams(params);
    requests.select(params.request === undefined ? null : Number(params.request));
  },
  steps: ['client'],
});

const following = new Task<'clients.follow'>();
const failure = $derived(following.error);
const last = useLastContent(
  'clients',
  () => cluster,
  () => following.latest ?? undefined,
);
const earlier = $derived(following.latest === null && failure === null ? last : null);
const list = $derived(failure === null ? (earlier?.content ?? following.latest) : null);
const only = $derived(search.client);
const hasRequests = $derived(requests.rows.length + requests.folded > 0);
/** Set for the kept folder of a failed test, which has a finished recording and no nodes. */
const artifact = $derived(cluster.snapshot?.keptRequests);
const isStopped = $derived(cluster.health === 'stopped');
const clients = $derived(
  list?.clients.filter(({ id, isOwn }) => search.withOwn || !isOwn || id === only) ?? [],
);
const selected = $derived(clients.find(({ id, runs }) => id === only || runs.includes(only ?? '')));
const shared = $derived(sharedNames(clients));
const problems = $derived.by(() => {
  const errors =
    list?.nodes.flatMap(({ problem }) => (problem ? ContractCallError.from(problem) : [])) ?? [];
  return [...new Set([...errors, ...(failure ? [failure] : [])].map(errorText))];
});
/** True if no node reports, so that an empty list would be a false claim. */
const isUnavailable = $derived(
  problems.length > 0 && (list?.nodes.every(({ problem }) => problem) ?? true),
);
const sentence = $derived.by(() => {
  if (artifact !== undefined) return w('artifact', { n: artifact.requests });
  if (list === null || isStopped || isUnavailable) return '';
  const n = list.clients.filter(({ isConnected, isOwn }) => isConnected && !isOwn).length;
  const state = list.isRecording ? 'recording' : recording.isOn ? 'starting' : 'notRecording';
  return joinSentences(w('connected', { n }), w(state));
});

$effect(() => {
  following.follow(client, 'clients.follow', { clusterId });
  return () => following.cancel();
});
usePalette(() => {
  if (artifact !== undefined) return [];
  return [
    {
      id: 'clients.record',
      label: () => w(recording.isOn ? 'stop' : 'start'),
      run: () => recording.toggle(),
    },
    ...menuItems()
      .filter(({ refusal }) => !refusal)
      .map(({ id, label, run }) => ({ id: `clients.${id}`, label: () => label, run })),
  ];
});

const clearing = new Call();

function menuItems(): MenuItem[] {
  return [
    {
      id: 'own',
      label: w(search.withOwn ? 'hideOwn' : 'showOwn'),
      icon: 'user',
      run: () => (search.withOwn = !search.withOwn),
    },
    {
      id: 'clear',
      label: w('clear'),
      icon: 'trash',
      refusal: hasRequests ? null : w('nothingToClear'),
      run: clear,
    },
  ];
}

async function clear(): Promise<void> {
  const result = await clearing.write({ action: 'clients.clear', clusterId }, () =>
    client.call('clients.clear', { clusterId }),
  );
  if (result.ok) requests.clear();
}
</script>

<div class="view" data-testid="clients-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="clients-say">{sentence}</p>
    <Updating atMs={earlier?.atMs ?? null} />
    {#if artifact === undefined}
      <div class="acts">
        {#if recording.isOn || !(isStopped || isUnavailable)}
          <Button
            variant={recording.isOn ? 'default' : 'primary'}
            icon={recording.isOn ? 'stop' : 'play'}
            testid="clients-record"
            onclick={() => recording.toggle()}
          >{w(recording.isOn ? 'stop' : 'start')}</Button>
        {/if}
        <MoreButton items={menuItems} testid="clients-more" />
      </div>
    {/if}
  </header>
  <!-- Recorded requests stay readable after the nodes are gone. -->
  {#if isStopped && !hasRequests}
    <EmptyState title={w('stoppedTitle')} text={w('stoppedText')} testid="clients-stopped">
      <Button onclick={() => app.navigate('overview')}>{w('openOverview')}</Button>
    </EmptyState>
  {:else if isUnavailable && !hasRequests && hasOutage(cluster)}
    <EmptyState title={app.i18n.t('outage.waiting')} testid="clients-unavailable" />
  {:else if isUnavailable && !hasRequests}
    <EmptyState title={w('unavailableTitle')} text={joinSentences(...problems)} testid="clients-unavailable" />
  {:else}
    {#each hasOutage(cluster) ? [] : problems as problem}<Notice tone="warn" testid="clients-problem">{problem}</Notice>{/each}
    {#if artifact?.older}<Notice>{w('artifactOlder', { n: artifact.older })}</Notice>{/if}
    {#if artifact?.unreadable}<Notice tone="warn">{w('artifactUnreadable', { n: artifact.unreadable })}</Notice>{/if}
    {#if list?.isPartial}<Notice>{w('partial')}</Notice>{/if}
    <div class="desk">
      <ClientNav {clients} {shared} selected={selected?.id ?? only} isHidden={(one) => search.isHidden(one)} onselect={(id) => (search.client = id)} />
      <div class="main flex-column">
        {#if selected}<ClientPanel view={selected} {client} {clusterId} />{/if}
        <RequestPane {requests} {list} {search} {shared} {client} {cluster} />
      </div>
    </div>
  {/if}
</div>

<style>
  .desk {
    display: grid;
    grid-template-columns: 240px minmax(0, 1fr);
    /* An automatic row would measure the pane at another height, which restyles all its rows for each request. */
    grid-template-rows: minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .main {
    min-height: 0;
    overflow-y: auto;
  }
  @container pane (max-width: 1132px) {
    .desk {
      grid-template-columns: 200px minmax(0, 1fr);
    }
  }
  @container pane (max-width: 560px) {
    .desk {
      grid-template-columns: minmax(0, 1fr);
      grid-template-rows: minmax(0, 120px) minmax(0, 1fr);
    }
  }
</style>
