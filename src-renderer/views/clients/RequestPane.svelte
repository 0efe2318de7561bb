<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import StreamFoot from '#components/lists/StreamFoot.svelte';
import StreamList from '#components/lists/StreamList.svelte';
import Notice from '#components/Notice.svelte';
import type { ClientList } from '#contract/clients/rows.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useMessages } from '#lib/context.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { clientsMessages } from './messages.ts';
import RequestCells from './RequestCells.svelte';
import RequestDetail from './RequestDetail.svelte';
import { MAX_ROWS, type RequestList } from './request-list.svelte.ts';
import {
  DURATIONS_MS,
  MAX_PREFIX_CHARS,
  METHODS,
  type RequestSearch,
} from './request-search.svelte.ts';

interface Props {
  requests: RequestList;
  list: ClientList | null;
  search: RequestSearch;
  client: ContractClient;
  cluster: ClusterSummary;
}

const { requests, list, search, client, cluster }: Props = $props();
const w = useMessages(clientsMessages);
const scroll = useScroll('requests');

let rows: StreamList | undefined = $state();

const clusterId = $derived(cluster.id);
const { filter, isFiltered } = $derived(search);
const count = $derived(requests.rows.length);
const heldCount = $derived(requests.held?.length ?? 0);

$effect(() => requests.follow(client, clusterId, filter));

function resume(): void {
  requests.resume();
  rows?.focus();
}
</script>

<section class="pane" class:single={search.client !== undefined}>
  <div class="bar">
    <div class="prefix">
      <TextField
        bind:value={search.prefix}
        label={w('prefixLabel')}
        placeholder={w('prefixLabel')}
        hideLabel
        icon="search"
        mono
        size="sm"
        width="100%"
        maxlength={MAX_PREFIX_CHARS}
        testid="requests-prefix"
      />
    </div>
    <Select
      bind:value={search.method}
      label={w('methodLabel')}
      hideLabel
      size="sm"
      options={[{ value: '', label: w('allMethods') }, ...METHODS.map((value) => ({ value, label: value }))]}
      testid="requests-method"
    />
    <Select
      bind:value={search.minMs}
      label={w('durationLabel')}
      hideLabel
      size="sm"
      options={[
        { value: '', label: w('anyDuration') },
        ...DURATIONS_MS.map((ms) => ({ value: `${ms}`, label: w('atLeast', { ms }) })),
      ]}
      testid="requests-duration"
    />
    <Checkbox bind:checked={search.onlyFailures} testid="requests-errors">{w('onlyFailures')}</Checkbox>
  </div>
  <StreamList
    {scroll}
    bind:this={rows}
    {count}
    label={w('listLabel')}
    selected={requests.selected === null ? -1 : requests.rows.indexOf(requests.selected)}
    isOpen={requests.selected !== null}
    isLive={requests.held === null}
    {filter}
    listShare={0.45}
    testid="requests-list"
    onselect={(index) => requests.select(requests.rows[index]?.seq ?? null)}
    onscrolled={(atEnd) => requests.scrolled(atEnd)}
    onescape={resume}
  >
    {#snippet heads()}
      <div class="heads request-columns" role="row">
        <div class="time"><ColumnHead label={w('time')} /></div>
        <div class="who"><ColumnHead label={w('client')} /></div>
        <ColumnHead label={w('methodLabel')} />
        <ColumnHead label={w('key')} />
        <ColumnHead label={w('result')} />
        <div class="more"><ColumnHead label={w('revision')} numeric /></div>
        <div class="more"><ColumnHead label={w('size')} numeric /></div>
        <div class="took"><ColumnHead label={w('duration')} numeric /></div>
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const one = requests.rows[index]}
      {#if one}<RequestCells row={one} />{/if}
    {/snippet}
    {#snippet empty()}
      {#if requests.isLoaded && list !== null}
        {#if !list.isRecording}
          <EmptyState title={w(isFiltered ? 'noneMatch' : 'idleTitle')} text={w('idleText')} testid="requests-idle" />
        {:else if isFiltered}
          <EmptyState title={w('noneMatch')} testid="requests-none" />
        {:else}
          <EmptyState title={w('waitingTitle')} text={w('waitingText')} testid="requests-waiting">
            <CommandButton label={w('example')} command={etcdctl(cluster, 'put', '/example', 'hello')} />
          </EmptyState>
        {/if}
      {/if}
    {/snippet}
    {#snippet detail()}
      {#if requests.selected}
        <RequestDetail row={requests.selected} {client} {clusterId} reach={cluster} onclose={resume} />
      {/if}
    {/snippet}
  </StreamList>
  <!-- Below the list, so that its rows do not move while they are read. -->
  {#if heldCount > 0}
    <Notice isSpoken={false} testid="requests-held">
      {w(heldCount < MAX_ROWS ? 'held' : 'heldMany', { n: heldCount })}
      {#snippet action()}<Button size="sm" onclick={resume}>{w('resume')}</Button>{/snippet}
    </Notice>
  {/if}
  <StreamFoot>
    <span data-testid="requests-count">{w(count < MAX_ROWS ? 'shown' : 'newestOnly', { n: count })}</span>
    {#if list?.dropped}<span class="t-warn" data-testid="requests-dropped">{w('dropped', { n: list.dropped })}</span>{/if}
    {#if list?.interruptions}<span class="t-warn ell" title={w('interrupted')}>{w('interrupted')}</span>{/if}
  </StreamFoot>
</section>

<style>
  .pane {
    container: stream-pane / size;
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
    min-height: 200px;
    overflow: hidden;
  }
  .bar {
    flex-wrap: wrap;
    height: auto;
    min-height: var(--h-bar);
    padding-block: var(--s-1);
  }
  .prefix {
    flex: 1 1 120px;
    max-width: 420px;
  }
  .pane :global(.request-columns) {
    display: grid;
    align-items: center;
    grid-template-columns: 84px minmax(0, 1fr) 104px minmax(0, 2fr) 116px 60px 60px 56px;
    column-gap: var(--s-3);
    padding: 0 var(--gutter);
  }
  .heads {
    flex: none;
    height: 26px;
    border-bottom: 1px solid var(--line-1);
  }
  .heads > div {
    display: grid;
  }
  /* A narrow list omits the columns that the request details include. */
  @container stream-list (max-width: 820px) {
    .pane :global(.request-columns) {
      grid-template-columns: 84px minmax(0, 1fr) 104px minmax(0, 1.6fr) 116px 56px;
    }
    .pane :global(.request-columns .more) {
      display: none;
    }
  }
  @container stream-list (max-width: 680px) {
    .pane :global(.request-columns) {
      grid-template-columns: minmax(0, 1fr) 100px minmax(0, 1.4fr) 112px;
    }
    .pane :global(.request-columns :is(.time, .took)) {
      display: none;
    }
  }
  /* With one client selected, the time is more useful than its name. */
  @container stream-list (480px < width <= 680px) {
    .single :global(.request-columns) {
      grid-template-columns: 84px 100px minmax(0, 1fr) 112px;
    }
    .single :global(.request-columns .time) {
      display: grid;
    }
    .single :global(.request-columns .who) {
      display: none;
    }
  }
  @container stream-list (max-width: 480px) {
    .pane :global(.request-columns) {
      grid-template-columns: 100px minmax(0, 1fr) 112px;
    }
    .pane :global(.request-columns .who) {
      display: none;
    }
  }
</style>
