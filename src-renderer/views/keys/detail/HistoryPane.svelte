<script lang="ts">
import { onMount, untrack } from 'svelte';
import CallError from '#components/CallError.svelte';
import CommandButton from '#components/commands/CommandButton.svelte';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import SearchField from '#components/controls/SearchField.svelte';
import ManifestsButton from '#components/kubernetes/ManifestsButton.svelte';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import Notice from '#components/Notice.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { decoderOf } from '#components/values/decoder-client.svelte.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayShort } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDateTime, formatInteger, formatVersion, formatWhen } from '#lib/format.ts';
import { isTextField } from '#lib/keyboard.ts';
import { parseSearchWords } from '#lib/text/search-words.ts';
import { describeRange, formatLatest } from '#lib/time-range.ts';
import type { ClusterProps } from '#lib/view.ts';
import { keysMessages } from '../messages.ts';
import { commandChoice } from './command-choice.ts';
import type { ViewKind } from './content.ts';
import HistoryEnd from './HistoryEnd.svelte';
import { KeyHistory } from './key-history.svelte.ts';
import { keyDetailMessages } from './messages.ts';
import { useRevisionTimes } from './revision-times.svelte.ts';
import VersionChange from './VersionChange.svelte';
import VersionDiff from './VersionDiff.svelte';
import { VersionSearch } from './version-search.svelte.ts';
import { VersionValues } from './version-values.ts';

interface Props extends ClusterProps {
  key: Uint8Array;
  /** The mod revision of the key when the list was read, or 0 if the key did not exist. */
  modRevision: number;
  /** Whether the key has changed since. */
  isOutdated: boolean;
  /** Whether `modRevision` was read at a past revision. */
  isPast: boolean;
  view: ViewKind;
  /** Whether the user chose to see the stored bytes instead of the decoded value. */
  isRaw: boolean;
  /** False hides Restore. */
  isWritable: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Reads the key again. */
  onrefresh: () => void;
  onrestore: (version: KeyDetail) => void;
  onback: () => void;
}

const {
  key,
  client,
  cluster,
  modRevision,
  isOutdated,
  isPast,
  view,
  isRaw,
  isWritable,
  refusal,
  onrefresh,
  onrestore,
  onback,
}: Props = $props();
const app = useApp();
const w = useMessages(keyDetailMessages);
const viewMessages = useMessages(keysMessages);

/** A narrower list leaves out the version numbers, the tags and the time of an earlier day, to show the changes. */
const NARROW_PX = 520;
/** Fewer versions are easier to read than to filter. */
const MIN_FILTERED_VERSIONS = 6;

const clusterId = untrack(() => cluster.id);
const history = untrack(() => new KeyHistory(client, clusterId, key));
const values = new VersionValues(
  untrack(() => client),
  clusterId,
  history.key,
);
let list: VirtualList | undefined = $state();
let listPx = $state(0);
let filterText = $state('');

const { entries, end, entry } = $derived(history);
const search = $derived.by(() => {
  const words = parseSearchWords(filterText);
  const decoder = untrack(() => decoderOf(client, clusterId));
  void decoder.settings;
  return words.length === 0 ? null : new VersionSearch(words, values, decoder);
});
const listed = $derived(entries.filter((one) => search?.matches(one) ?? true));
const selected = $derived(entry === null ? -1 : listed.indexOf(entry));
const revisions = () => entries.map(({ revision }) => revision);
const times = untrack(() => useRevisionTimes(client, clusterId, revisions));
const isNarrow = $derived(listPx > 0 && listPx < NARROW_PX);
const revisionCells = $derived(formatInteger(entries[0]?.revision ?? 0).length);
const restoreRefusal = $derived.by(() => {
  if (refusal !== null) return refusal;
  if (entry === null || entry.kind === 'delete') return w('restoreDeletion');
  return entry.revision === modRevision && !isOutdated ? w('restoreCurrent') : null;
});

onMount(() => {
  void history.start(view).then(() => {
    // The history can load late, or reload when the key changes, so do not take the focus from a text field.
    if (!isTextField(document.activeElement)) list?.focus();
  });
  return () => history.dispose();
});
$effect(() => {
  const [next, raw] = [view, isRaw];
  void decoderOf(client, clusterId).settings;
  untrack(() => history.setView(next, raw));
});
$effect(() => {
  const [current, loaded] = [search, entries];
  const abort = new AbortController();
  untrack(() => void current?.run(loaded, abort.signal));
  return () => abort.abort();
});

function formatTime(atMs: number): string {
  const text = formatWhen(atMs, app.nowMs);
  return isNarrow ? text.replace(/ .*/, '') : text;
}

function choose(index: number): void {
  history.restoring.reset();
  const chosen = listed[index];
  if (chosen !== undefined) history.select(entries.indexOf(chosen));
}

async function restore(revision: number): Promise<void> {
  const version = await history.readVersion(revision);
  if (version !== null) onrestore(version);
}

/** Focuses the list first, because the button disappears when the search starts. */
function searchBefore(): void {
  list?.focus();
  void history.searchBefore();
}

function onFilterKey(event: KeyboardEvent): void {
  if (event.isComposing || !['Enter', 'ArrowDown', 'Escape'].includes(event.key)) return;
  event.preventDefault();
  if (event.key === 'Escape' && filterText !== '') filterText = '';
  else list?.focus();
}

function onkey(event: KeyboardEvent): void {
  if (event.key !== 'Escape') return;
  event.preventDefault();
  onback();
}
</script>

{#if entries.length >= MIN_FILTERED_VERSIONS}
  <div class="filter hstack">
    <SearchField bind:value={filterText} label={w('historyFilter')} placeholder={w('historyFilter')} width="min(45%, 280px)" testid="versions-filter" onkeydown={onFilterKey} />
    {#if search}
      <span class="dim" data-testid="versions-matching">{w('historyMatching', { n: listed.length, searched: search.searched, total: entries.length })}</span>
    {/if}
  </div>
{/if}
<div class="history fill-height" style:--rows-height="{Math.max(2, entries.length) * app.rowPx}px" data-testid="key-history">
  <div class="versions fill-column" class:narrow={isNarrow} style:--revision-width="max(3rem, {revisionCells}ch)" bind:clientWidth={listPx}>
    {#if entries.length === 0 && history.loading}
      <Skeleton rows={6} columns={['72px', '32px', '60px']} />
    {:else}
      {#if entries.length > 0}
        <VirtualList
          bind:this={list}
          count={listed.length}
          label={w('historyLabel')}
          active={selected}
          {selected}
          isMarked={(index) => listed[index]?.revision === history.pinned}
          keyOf={(index) => listed[index]?.revision ?? index}
          onactive={choose}
          onmark={(index) => history.pin(listed[index]?.revision ?? 0)}
          {onkey}
          onrange={(_, to) => {
            if (search === null && to >= entries.length && end === 'more') void history.loadMore();
          }}
          testid="history-list"
        >
          {#snippet heads()}
            <div class="head" role="row">
              <span role="columnheader">{w('colRevision')}</span>
              <span role="columnheader" class="num">{w('colVersion')}</span>
              <span role="columnheader">{w('colChange')}</span>
              <span role="columnheader">{w('colTime')}</span>
              <span role="columnheader" class="compare"><span class="sr-only">{w('colCompare')}</span></span>
            </div>
          {/snippet}
          {#snippet row(index)}
            {@const item = listed[index]}
            {#if item}
              {@const isPinned = item.revision === history.pinned}
              {@const time = times.get(item.revision)}
              <div class="version" data-testid="history-row" data-kind={item.kind}>
                <span role="gridcell">{formatInteger(item.revision)}</span>
                <span role="gridcell" class="num dim">
                  {item.kind === 'put' ? formatVersion(item.version.version) : ''}
                </span>
                <span role="gridcell" class="change" class:t-danger={item.kind === 'delete'}>
                  {#if item.kind === 'put' && item.version.version !== 1}
                    <VersionChange {client} {clusterId} {values} revision={item.revision} />
                  {:else}
                    <span>{w(item.kind === 'put' ? 'changeCreated' : 'changeDeleted')}</span>
                  {/if}
                  {#if item.kind === 'delete'}<DeletedLease {client} {clusterId} deletion={{ key, revision: item.revision }} isShort />{/if}
                  {#if item.revision === modRevision && !isOutdated && !isPast}<span class="faint note">· {w('current')}</span>{/if}
                  {#if item.kind === 'put' && item.version.lease !== null}
                    <span class="faint note" title={formatLeaseId(item.version.lease)}>· {w('changeLease')}</span>
                  {/if}
                </span>
                <span role="gridcell" class="dim time" title={time && describeRange(app.i18n, time, formatDateTime)} data-testid="version-time">
                  {time && formatLatest(app.i18n, time, formatTime)}
                </span>
                <span role="gridcell" class="pin compare" class:on={isPinned}>
                  <IconButton
                    icon="history"
                    size="sm"
                    pressed={isPinned}
                    label={isPinned ? w('unpin') : w('pin', { revision: item.revision })}
                    tabindex={-1}
                    testid="history-pin"
                    onclick={() => history.pin(item.revision)}
                  />
                </span>
              </div>
            {/if}
          {/snippet}
        </VirtualList>
      {/if}
      <HistoryEnd {history} onsearch={searchBefore} />
    {/if}
  </div>
  <div class="difference fill-column">
    <VersionDiff {history} {client} {clusterId} />
  </div>
</div>
{#if isOutdated}
  <Notice tone="warn" testid="history-outdated">
    {w('historyOutdated')}
    {#snippet action()}<Button size="sm" onclick={onrefresh}>{viewMessages('refresh')}</Button>{/snippet}
  </Notice>
{/if}
<CallError
  call={history.restoring}
  testid="restore-problem"
  text={(error) => w('restoreFailed', { key: displayShort(history.key, 80), cluster: cluster.name, error })}
/>
{#if entry !== null}
  <div class="foot-bar">
    <span class="grow faint ell">{restoreRefusal ?? ''}</span>
    {#if cluster.snapshot === undefined}
      {@const revision = entry.revision - (entry.kind === 'delete' ? 1 : 0)}
      <CommandButton
        choices={[commandChoice(w('commandRead'), { kind: 'get', key, revision }, cluster)]}
        testid="history-code"
      />
    {/if}
    {#if isWritable}
      <Button
        disabled={restoreRefusal !== null}
        title={restoreRefusal ?? ''}
        testid="history-restore"
        onclick={() => void restore(entry.revision)}
      >{w('restore')}</Button>
    {/if}
    <ManifestsButton {client} target={{ key, isPrefix: false }} isDeleted={modRevision === 0} revision={entry.revision - (entry.kind === 'delete' ? 1 : 0)} />
  </div>
{/if}

<style>
  .history {
    display: grid;
    grid-template-columns: 560px minmax(0, 1fr);
  }
  .versions {
    container: versions / inline-size;
  }
  .difference {
    border-left: 1px solid var(--line-1);
    --edge: var(--s-3);
  }
  /* Give the diff the full width. */
  @container key (max-width: 1100px) {
    .history {
      grid-template: min(45% + 0.45 * var(--h-open-toast), var(--rows-height) + 72px) minmax(0, 1fr) / minmax(0, 1fr);
    }
    .difference {
      border-top: 1px solid var(--line-2);
      border-left: 0;
      --edge: var(--gutter);
    }
  }
  .head,
  .version {
    display: grid;
    grid-template-columns: var(--revision-width) 44px minmax(0, 1fr) auto 24px;
    align-items: center;
    gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-2) 0 var(--gutter);
  }
  .head {
    flex: none;
    height: 28px;
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  .num {
    text-align: right;
  }
  .change {
    display: flex;
    align-items: baseline;
    gap: var(--s-1);
    overflow: hidden;
    white-space: nowrap;
  }
  .narrow :is(.head, .version) {
    position: relative;
    grid-template-columns: var(--revision-width) minmax(0, 1fr) auto;
    gap: var(--s-2);
  }
  .narrow .num,
  .narrow :global(.summary ~ .note) {
    display: none;
  }
  /* The button takes space only while it is shown. */
  .narrow .compare {
    position: absolute;
    right: var(--s-1);
  }
  .narrow .version:is(:hover, :has(.pin.on, .pin:focus-within)) .time {
    margin-right: 24px;
  }
  .pin {
    opacity: 0;
  }
  .version:hover .pin,
  .pin:focus-within,
  .pin.on {
    opacity: 1;
  }
  .change :global(.short) {
    flex-shrink: 1;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .filter {
    gap: var(--s-3);
    flex: none;
    padding: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
</style>
