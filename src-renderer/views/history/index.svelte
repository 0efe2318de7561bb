<script lang="ts">
import { untrack } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import { storeIdOf } from '#common/clusters/store-id.ts';
import HideBusiestButton from '#components/changes/HideBusiestButton.svelte';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import HiddenBar from '#components/lists/HiddenBar.svelte';
import ListWithDetail from '#components/lists/ListWithDetail.svelte';
import { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { typedBytes } from '#lib/bytes.ts';
import { usePalette } from '#lib/commands.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import type { Hidden } from '#lib/hidden.ts';
import { typedWords } from '#lib/text/search-words.ts';
import type { ViewProps } from '#lib/view.ts';
import { SavedHidden } from '#lib/workspace/saved-hidden.svelte.ts';
import { useKept, useRouteParams } from '#lib/workspace/view-state.svelte.ts';
import EntryDetail from './detail/EntryDetail.svelte';
import FilterBar from './FilterBar.svelte';
import { HistorySession } from './history-session.svelte.ts';
import EntryList from './list/EntryList.svelte';
import ListFoot from './list/ListFoot.svelte';
import ListState from './list/ListState.svelte';
import { historyMessages } from './messages.ts';
import { compareParams, type HistoryQuery, prefixParams, queryOf } from './query.ts';
import RevertDialog from './revert/RevertDialog.svelte';
import type { RevertTarget } from './revert/revert-run.svelte.ts';
import { FoldedRows } from './runs/folded-rows.svelte.ts';
import RunDetail from './runs/RunDetail.svelte';
import { wordsOf } from './search.ts';
import SelectionBar from './selection/SelectionBar.svelte';
import { Visits } from './visits.ts';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const w = useMessages(historyMessages);
const access = useAccess();

/** A search replays the history, so it waits for a pause in the typing. */
const TYPING_PAUSE_MS = 250;

const operations = untrack(
  () => new OperationsModel(client, cluster.id, () => {}, can(cluster, 'write')),
);
$effect(() => () => operations.dispose());
const store = untrack(() => `${cluster.id}.${storeIdOf(cluster) ?? ''}`);
const visits = useKept(`visits ${store}`, () => new Visits(app.workspace.of(cluster), store));
const hidden = untrack(() => new SavedHidden(app.workspace.of(cluster), cluster.id));

let wanted = $state.raw(queryOf({}));
/** The text of the search field, which starts with the wanted prefix. */
let text = $state('');
let searchedText = $state('');
let selectedId = $state('');
let list: EntryList | undefined = $state();
let bar: FilterBar | undefined = $state();
let reverted = $state.raw<RevertTarget | null>(null);

useRouteParams({
  read: () => ({
    ...prefixParams(wanted),
    only: wanted.only === 'all' ? '' : wanted.only,
    since: wanted.since,
    search: text === wanted.prefix ? '' : text,
    entry: selectedId,
  }),
  apply: (params) => {
    wanted = queryOf(params);
    text = params.search?.startsWith(wanted.prefix) ? params.search : wanted.prefix;
    searchedText = text;
    selectedId = params.entry ?? '';
  },
  steps: ['prefix', 'only', 'since'],
});

const query: HistoryQuery = $derived({
  ...wanted,
  words: wordsOf(searchedText, wanted),
  hidden: hidden.all,
});
const session = new HistorySession({
  operations,
  visits,
  query: () => (access.isLoaded ? query : null),
  user: () => access.user?.name,
  cluster: () => cluster,
  revision: () => overview?.revision,
  selectedId: () => selectedId,
  nowMs: () => app.nowMs,
});
const { model, selection } = $derived(session);
const words = $derived(typedWords(query.words.toLowerCase()));
const expanded = useKept('expanded', () => new SvelteSet<string>());
const scope = { access, kubernetes: () => cluster.kubernetes };
const folded = $derived(model && new FoldedRows(model, scope, expanded, () => selectedId));
const selected = $derived(folded?.rows.find(({ id }) => id === selectedId));
const headline = $derived.by(() => {
  const since = model?.since ?? null;
  if (since === null || since === 'unknown') return '';
  const { prefix, isKey, only } = query;
  const isPart = only !== 'own' && !access.canReadPrefix(typedBytes(prefix));
  const all = w(isPart ? 'readableAll' : 'keysAll');
  const under = isKey ? prefix : w(isPart ? 'readableUnder' : 'keysUnder', { prefix });
  const keys = prefix === '' ? all : under;
  if (since.revision === 0) return w(only === 'own' ? 'sayOwn' : 'sayAll', { keys });
  return since.atMs === null
    ? w('sayRevision', { keys, revision: since.revision })
    : w('sayTime', { keys, time: formatWhen(since.atMs, app.nowMs) });
});
/** The start of the listed period, if the cluster still has that revision and something has changed since. */
const comparable = $derived.by(() => {
  const start = model?.since === 'unknown' ? 0 : (model?.since?.revision ?? 0);
  const shown = model?.log?.shown;
  return shown && start > 0 && start >= shown.compactedAt && model?.rows.length ? start : null;
});
const compareLabel = $derived(w(comparable === null ? 'compare' : 'comparePeriod'));

usePalette(() => [
  { id: 'history.compare', label: () => compareLabel, icon: 'diff', run: compare },
]);
// A revision becomes part of an operation's row once that journal has been read, and a run can grow. The open row follows.
$effect(() => {
  if (selected !== undefined) return;
  // A link can open the first row, whose ID it cannot know.
  if (selectedId === 'newest' && session.isCurrent) selectedId = folded?.rows[0]?.id ?? selectedId;
  if (!/^\d+(-run)?$/.test(selectedId)) return;
  const revision = Number.parseInt(selectedId, 10);
  const row =
    folded?.rowWith(revision) ??
    model?.rows.find(({ spans }) =>
      spans.some(({ after, upTo }) => after < revision && revision <= upTo),
    );
  if (row !== undefined) selectedId = row.id;
});
$effect(() => {
  const typed = text;
  const timer = setTimeout(() => (searchedText = typed), TYPING_PAUSE_MS);
  return () => clearTimeout(timer);
});

function choose(change: Partial<HistoryQuery>): void {
  wanted = { ...wanted, ...change };
  if (!text.startsWith(wanted.prefix)) text = wanted.prefix;
  searchedText = text;
  selectedId = '';
}

function type(typed: string): void {
  text = typed;
  if (typed === '') searchedText = '';
  selectedId = '';
}

function hide(added: readonly Hidden[]): void {
  selectedId = '';
  hidden.hide(added);
  // The list is replaced, and may have no row left to take the focus.
  bar?.focusField();
}

function show(one: Hidden): void {
  selectedId = '';
  hidden.show(one);
  bar?.focusField();
}

function compare(): void {
  app.navigate(
    'compare',
    comparable === null ? prefixParams(query) : compareParams(query, cluster.id, comparable),
  );
}

function showNewest(id = ''): void {
  selectedId = id;
  session.showNewest();
}

function showOlder(upTo: number): void {
  selectedId = '';
  session.showOlder(upTo);
}

function onrevert(target: RevertTarget): void {
  reverted = target;
}

function closeRevert(operationId: string | null): void {
  const oldest = reverted !== null && 'filter' in reverted ? reverted.selection?.at(-1) : undefined;
  const isCut =
    selection.omissions.includes('older') || folded?.rowWith(oldest?.revision ?? 0)?.isMinimum;
  reverted = null;
  if (operationId === null) return;
  selection.clear();
  // The rest of an accident is next to the reverted changes, which can be many pages from the top.
  if (oldest !== undefined && isCut && model?.log?.end === 'unread') showOlder(oldest.revision - 1);
  else if (oldest === undefined || !(model?.isPast || session.scroll.topPx > 0))
    showNewest(operationId);
}
</script>

<div class="view" data-testid="history-view">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" data-testid="history-say">{headline}</p>
    <Updating atMs={session.earlierAtMs} />
    <div class="acts">
      {#if model?.hasNewer}
        <Button testid="history-newer" onclick={() => showNewest()}>{w('showNewer')}</Button>
      {/if}
      <Button icon="diff" testid={comparable === null ? 'history-compare' : 'history-compare-period'} onclick={compare}>{compareLabel}</Button>
    </div>
  </header>
  <FilterBar bind:this={bar} {cluster} query={wanted} {text} ontype={type} onchoose={choose} onlist={() => list?.focus()}>
    {#if query.only !== 'own'}
      <HideBusiestButton sample={() => model?.sample() ?? []} testid="history-hide-busiest" onhide={hide} />
    {/if}
  </FilterBar>
  {#if query.only !== 'own'}<HiddenBar hidden={hidden.all} testid="history-hidden" onshow={show} />{/if}
  {#if wordsOf(text, wanted) !== query.words}
    <EmptyState title={w('searching')} testid="history-searching" />
  {:else if model !== null && folded !== null}
    {#key model}
      <ListState {model} {cluster} onchoose={choose} onretry={() => session.retry()} />
      {#if !model.isLoading}
        <ListWithDetail isOpen={selected !== undefined} listShare={0.5} onshrunk={() => list?.revealSelected()}>
          <EntryList bind:this={list} {folded} {selection} {words} scroll={session.scroll} bind:selectedId onhold={(span) => session.hold(span)} onhide={(one) => hide([one])} />
          {#snippet detail()}
            {#if folded !== null && selected !== undefined}
              {#key selected.id}
                {#if selected.run}
                  <RunDetail {folded} {cluster} {selection} row={selected} run={selected.run} {onrevert} onclose={() => (selectedId = '')} />
                {:else}
                  <EntryDetail {folded} {cluster} row={selected} {words} hasActions={selection.isEmpty} {onrevert} onclose={() => (selectedId = '')} />
                {/if}
              {/key}
            {/if}
          {/snippet}
        </ListWithDetail>
      {/if}
      {#if !selection.isEmpty}<SelectionBar {folded} {cluster} {selection} {onrevert} />{/if}
      <ListFoot {model} onolder={showOlder} />
    {/key}
  {/if}
</div>

{#if reverted !== null}<RevertDialog {client} {cluster} target={reverted} onclose={closeRevert} />{/if}

<style>
  .view {
    container: stream-pane / size;
  }
</style>
