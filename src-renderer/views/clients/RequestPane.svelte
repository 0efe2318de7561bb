<script lang="ts">
import { resultText } from '#common/clients/wording.ts';
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import SearchField from '#components/controls/SearchField.svelte';
import Select from '#components/controls/Select.svelte';
import EmptyState from '#components/EmptyState.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import HiddenBar from '#components/lists/HiddenBar.svelte';
import HideButton from '#components/lists/HideButton.svelte';
import type { HideOffer } from '#components/lists/HideMenu.svelte';
import StreamFoot from '#components/lists/StreamFoot.svelte';
import StreamList from '#components/lists/StreamList.svelte';
import Notice from '#components/Notice.svelte';
import type { ClientList, RequestRow } from '#contract/clients/rows.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import type { Hidden } from '#lib/hidden.ts';
import { inLanguage } from '#lib/i18n/main-messages.ts';
import type { ClusterProps } from '#lib/view.ts';
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { shownPid } from './client-names.ts';
import { offerForRow, offerMostFrequent } from './hide-offers.ts';
import { clientsMessages } from './messages.ts';
import RequestCells from './RequestCells.svelte';
import RequestDetail from './RequestDetail.svelte';
import { type ContentWidths, requestColumns } from './request-columns.ts';
import { MAX_ROWS, type RequestList } from './request-list.svelte.ts';
import {
  DURATIONS_MS,
  MAX_PREFIX_CHARS,
  METHODS,
  type RequestSearch,
} from './request-search.svelte.ts';
import { subjectOf } from './request-subject.ts';
import { widened } from './request-widths.ts';

interface Props extends ClusterProps {
  requests: RequestList;
  list: ClientList | null;
  search: RequestSearch;
  /** The names that several clients have. */
  shared: ReadonlySet<string>;
}

const { requests, list, search, shared, client, cluster }: Props = $props();
const app = useApp();
const w = useMessages(clientsMessages);
const scroll = useScroll('requests');

const NUMERIC_COLUMNS = ['revision', 'size', 'duration'];

let rows: StreamList | undefined = $state();
let listPx = $state(0);
let firstRow = $state(0);
let rowCount = $state(0);
let widths: ContentWidths | null = null;
let widthsGeneration = 0;

const clusterId = $derived(cluster.id);
const { filter, isFiltered } = $derived(search);
const count = $derived(requests.rows.length);
const heldCount = $derived(requests.held?.length ?? 0);
/** A live list reports its range only after it has rendered, but is always at its end. */
const rendered = $derived.by(() => {
  const from = requests.held === null ? Math.max(0, count - rowCount) : firstRow;
  return requests.rows.slice(from, from + rowCount);
});
const subjects = $derived(
  rendered.map((one) =>
    subjectOf(one, filter.prefix, (text) => inLanguage(text, app.i18n.language)),
  ),
);
const visible = $derived(subjects.flatMap(({ key }) => key ?? []));
const content = $derived.by(() => {
  // Another filter shows other keys, so the columns start again.
  if (requests.generation !== widthsGeneration) widths = null;
  widthsGeneration = requests.generation;
  widths = widened(widths, {
    subjects,
    clients: rendered.map((one) => `${one.client?.name ?? ''} ${shownPid(one.client, shared)}`),
    methods: rendered.map(({ method }) => method),
    results: rendered.map(({ result }) => inLanguage(resultText(result), app.i18n.language)),
  });
  return widths;
});
const { shown: columns, tracks } = $derived(
  requestColumns({
    listPx,
    content,
    hasOneClient: search.client !== undefined,
    hasMinDuration: search.minMs !== '',
  }),
);

$effect(() => requests.followRequests(client, clusterId, filter, search.foldsRenewals));

function offerFrequent(): HideOffer[] {
  return offerMostFrequent(requests.rows, search, shared).map(([one, n]) => ({
    ...one,
    text: w('hideItem', { name: one.label, n }),
  }));
}

function offer(row: RequestRow | null | undefined): Hidden[] {
  return row ? offerForRow(row, search, shared) : [];
}

function hideRow(one: Hidden): void {
  search.hide(one);
  resume();
}

function show(one: Hidden): void {
  search.show(one);
  rows?.focus();
}

function resume(): void {
  requests.resume();
  rows?.focus();
}
</script>

<section class="pane grow flex-column" bind:clientWidth={listPx} style:--tracks={tracks}>
  <div class="bar">
    <SearchField
      bind:value={search.prefix}
      label={w('prefixLabel')}
      placeholder={w('prefixLabel')}
      width="clamp(160px, 100cqw - 460px, 420px)"
      maxlength={MAX_PREFIX_CHARS}
      testid="requests-prefix"
    />
    <Select
      bind:value={search.method}
      label={w('method')}
      hideLabel
      options={[{ value: '', label: w('allMethods') }, ...METHODS.map((value) => ({ value, label: value }))]}
      testid="requests-method"
    />
    <Select
      bind:value={search.minMs}
      label={w('duration')}
      hideLabel
      options={[
        { value: '', label: w('anyDuration') },
        ...DURATIONS_MS.map((ms) => ({ value: `${ms}`, label: w('atLeast', { ms }) })),
      ]}
      testid="requests-duration"
    />
    <Checkbox bind:checked={search.onlyFailures} testid="requests-errors">{w('onlyFailures')}</Checkbox>
    <HideButton offer={offerFrequent} refusal={count === 0 ? w('nothingToClear') : null} testid="requests-hide" onhide={(one) => search.hide(one)} />
  </div>
  <HiddenBar hidden={search.hidden} testid="requests-hidden" onshow={show} />
  <StreamList
    {scroll}
    bind:this={rows}
    {count}
    label={w('listLabel')}
    keyOf={(index) => requests.rows[index]?.seq ?? -1}
    selected={requests.selected === null ? -1 : requests.rows.indexOf(requests.selected)}
    isOpen={requests.selected !== null}
    isLive={requests.held === null}
    {filter}
    listShare={0.45}
    testid="requests-list"
    onselect={(index) => requests.select(requests.rows[index]?.seq ?? null)}
    onrange={(from, to) => ([firstRow, rowCount] = [from, to - from])}
    onscrolled={(atEnd) => requests.scrolled(atEnd)}
    onescape={resume}
    offerToHide={(index) => offer(requests.rows[index])}
    onhide={hideRow}
  >
    {#snippet heads()}
      <div class="request-columns list-cells list-heads flex-none" role="row">
        {#each columns as column (column)}
          <ColumnHead label={w(column)} numeric={NUMERIC_COLUMNS.includes(column)} />
        {/each}
      </div>
    {/snippet}
    {#snippet row(index)}
      {@const one = requests.rows[index]}
      {#if one}<RequestCells row={one} {columns} {visible} {shared} prefix={filter.prefix} />{/if}
    {/snippet}
    {#snippet empty()}
      {#if requests.isLoaded && list !== null}
        {#if cluster.snapshot !== undefined}
          <EmptyState title={w(isFiltered ? 'noneMatch' : 'artifactNone')} testid="requests-none" />
        {:else if !list.isRecording}
          <EmptyState title={w(isFiltered ? 'noneMatch' : 'idleTitle')} text={w(isFiltered ? 'capped' : 'idleText')} testid="requests-idle" />
        {:else if isFiltered}
          <EmptyState title={w('noneMatch')} text={w('capped')} testid="requests-none" />
        {:else}
          <EmptyState title={w('waitingTitle')} text={w('waitingText')} testid="requests-waiting">
            <CommandLine command={etcdctl(cluster, 'put', '/example', 'hello')} />
          </EmptyState>
        {/if}
      {/if}
    {/snippet}
    {#snippet detail()}
      {#if requests.selected}
        <RequestDetail row={requests.selected} prefix={filter.prefix} {client} {clusterId} clientSettings={cluster} onclose={resume}>
          <HideButton offer={() => offer(requests.selected)} testid="request-hide" onhide={hideRow} />
        </RequestDetail>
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
    {#if requests.folded > 0 || !search.foldsRenewals}
      <span data-testid="requests-folded">
        {#if search.foldsRenewals}{w('folded', { n: requests.folded })}{/if}
        <button type="button" class="link" data-testid="requests-fold" onclick={() => (search.foldsRenewals = !search.foldsRenewals)}>
          {w(search.foldsRenewals ? 'unfold' : 'fold')}
        </button>
      </span>
    {/if}
    {#if list?.behindSeconds}<span class="t-warn" data-testid="requests-behind">{w('behind', { n: list.behindSeconds })}</span>{/if}
    {#if list?.dropped}<span class="t-warn" data-testid="requests-dropped">{w('dropped', { n: list.dropped })}</span>{/if}
    {#if list?.interruptions}<span class="t-warn ell" title={w('interrupted')}>{w('interrupted')}</span>{/if}
  </StreamFoot>
</section>

<style>
  .pane {
    container: stream-pane / size;
    min-height: 200px;
    overflow: hidden;
  }
  .bar {
    flex-wrap: wrap;
    height: auto;
    min-height: var(--h-bar);
    padding-block: var(--s-1);
  }
  .pane :global(.request-columns) {
    grid-template-columns: var(--tracks);
  }
  .link {
    text-decoration: underline;
  }
</style>
