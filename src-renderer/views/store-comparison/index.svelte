<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import SearchField from '#components/controls/SearchField.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import EmptyState from '#components/EmptyState.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import Skeleton from '#components/Skeleton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { usePalette, useShortcuts } from '#lib/commands.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import type { ViewProps } from '#lib/view.ts';
import {
  keepFields,
  useKept,
  useKeptState,
  useRouteParams,
  useScroll,
} from '#lib/workspace/view-state.svelte.ts';
import { ExperimentRunner } from './experiment-runner.svelte.ts';
import FitPage from './FitPage.svelte';
import type { Answers } from './fit.ts';
import { fitMessages } from './fit-messages.ts';
import Matrix from './Matrix.svelte';
import { storeComparisonMessages } from './messages.ts';
import { OwnNotesModel } from './own-notes.svelte.ts';
import RowDetail from './RowDetail.svelte';
import { SYSTEM_NAMES, SYSTEMS, TopicsModel } from './topics-model.svelte.ts';

const { cluster, client }: Omit<ViewProps, 'cluster'> & { cluster: ClusterSummary | null } =
  $props();
const app = useApp();
const t = useT();
const w = useMessages(storeComparisonMessages);
const fitText = useMessages(fitMessages);
const own = useKept('own notes', () => new OwnNotesModel(client));
const model = untrack(() => new TopicsModel(client, own));
const runner = untrack(() => new ExperimentRunner(client, cluster?.id ?? null));
const fit = useKeptState<{ answers: Answers }>('fit', { answers: {} });
const scroll = useScroll('matrix');

let search: HTMLInputElement | undefined = $state();
let matrix: Matrix | undefined = $state();
let detail: RowDetail | undefined = $state();

const language = $derived(app.i18n.language);
const groups = $derived(model.groups(language));
const shown = $derived(model.page === 'table' ? groups.flatMap(({ rows }) => rows) : []);
const current = $derived(shown.find(({ key }) => key === model.currentKey));
const systemItems: MenuItem[] = $derived(
  (['all', ...SYSTEMS] as const)
    .filter((system) => system !== model.system)
    .map((system) => ({
      id: `notes-system-${system}`,
      label: system === 'all' ? w('allSystems') : w('onlySystem', { name: SYSTEM_NAMES[system] }),
      run: () => {
        model.page = 'table';
        model.system = system;
      },
    })),
);

onMount(() => {
  if (!model.loaded) void model.load();
  own.follow();
  return () => {
    own.close();
    runner.dispose();
  };
});

// The topics are part of the app, so one read is enough.
keepFields('topics', model, ['topics', 'loaded']);
keepFields('runner', runner, ['chosenId']);
useRouteParams({
  read: () => model.routeState(),
  apply: (params) => {
    model.applyParams(params);
    if (params.row !== undefined) scroll.topPx = 0;
  },
  steps: ['page', 'open'],
});
const group = () => w('title');
useShortcuts(group, () => [
  { keys: '/', label: () => w('search'), run: () => void focusSearch() },
  {
    keys: 'n',
    label: () => w('ownShortcut'),
    when: () => current !== undefined,
    run: () => void openCurrent().then(() => detail?.note()),
  },
  {
    keys: 't',
    label: () => w('tryShortcut'),
    when: () => current?.row.etcd.tryIt !== undefined && model.systems.includes('etcd'),
    run: () => void openCurrent().then(() => detail?.run()),
  },
]);
usePalette(() => [
  ...model.topics.map((topic) => ({
    id: `note-${topic.id}`,
    label: () => `${w('comparison')}: ${topic.title[language]}`,
    icon: 'book',
    run: () => model.applyParams({ page: 'table', topic: topic.id }),
  })),
  ...systemItems.map(({ id, label, run }) => ({ id, label: () => label, icon: 'filter', run })),
]);

async function focusSearch(): Promise<void> {
  model.page = 'table';
  await tick();
  search?.focus();
}

function onSearchKey(event: KeyboardEvent): void {
  if (event.key === 'Escape') model.query = '';
  if (event.key !== 'ArrowDown') return;
  event.preventDefault();
  matrix?.focusRow();
}

async function openCurrent(): Promise<void> {
  model.open(model.currentKey);
  await tick();
}

async function showRow(key: string): Promise<void> {
  model.applyParams({ open: key });
  scroll.topPx = 0;
  await tick();
  matrix?.focusRow();
}
</script>

{#snippet toolbar()}
  <div class="bar">
    <SearchField
      bind:value={model.query}
      bind:element={search}
      label={w('search')}
      placeholder={w('search')}
      kbd="/"
      width="min(20rem, max(12rem, 26cqw))"
      testid="stores-search"
      onkeydown={onSearchKey}
    />
    <Segments
      bind:value={() => model.scope, (scope) => model.setScope(scope)}
      label={w('show')}
      testid="stores-show"
      options={[
        { value: 'key' as const, label: w('showKey') },
        { value: 'all' as const, label: w('showAllRows', { n: model.rows.length }) },
        { value: 'own' as const, label: w('showOwn') },
      ]}
    />
    {#if model.scope === 'all' || model.topicId !== ''}
      <Select
        bind:value={model.topicId}
        label={w('topic')}
        hideLabel
        width="min(14rem, 20cqw)"
        testid="stores-topic"
        options={[
          { value: '', label: w('allTopics') },
          ...model.topics.map(({ id, title }) => ({ value: id, label: title[language] })),
        ]}
      />
    {/if}
    {#if model.isFiltered}
      <Button variant="quiet" testid="stores-clear" onclick={() => model.clearFilters()}>
        {w('clearFilters')}
      </Button>
    {/if}
  </div>
{/snippet}

<div class="view" data-testid="view-store-comparison">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" role="status" data-testid="stores-say">
      {#if model.page === 'table' && model.isFiltered && model.loaded}
        {w('found', { n: shown.length, total: model.rows.length })}
      {/if}
    </p>
    <div class="acts">
      <Segments
        bind:value={model.page}
        label={w('page')}
        testid="stores-page"
        options={[
          { value: 'table' as const, label: w('comparison') },
          { value: 'fit' as const, label: fitText('ui.title') },
        ]}
      />
      <MoreButton items={() => systemItems} testid="stores-more" />
    </div>
  </header>
  {#if model.loading.error !== null}
    <EmptyState title={w('failedTitle')} text={model.loading.errorText}>
      <Button onclick={() => void model.load()}>{t('common.retry')}</Button>
    </EmptyState>
  {:else if !model.loaded}
    <Skeleton label={w('loading')} columns={['16%', '24%', '24%', '24%']} />
  {:else if model.topics.length === 0}
    <EmptyState title={w('emptyTitle')} />
  {:else if model.page === 'fit'}
    <FitPage bind:answers={fit.answers} rows={model.rows} onrow={(key) => void showRow(key)} />
  {:else}
    {@render toolbar()}
    {#if shown.length > 0}
      <Matrix bind:this={matrix} {model} {own} {groups} {scroll}>
        {#snippet details(entry)}
          <RowDetail bind:this={detail} {model} {own} {runner} {entry} onleave={() => matrix?.focusRow(entry.key)} />
        {/snippet}
      </Matrix>
    {:else if model.scope === 'own' && own.loadError !== ''}
      <EmptyState title={w('ownLoadFailed', { error: own.loadError })} testid="stores-own-failed">
        <Button onclick={() => own.follow()}>{t('common.retry')}</Button>
      </EmptyState>
    {:else if model.scope === 'own' && !own.isLoaded}
      <Skeleton label={w('loading')} columns={['16%', '24%', '24%', '24%']} />
    {:else if model.isSearching || model.topicId !== ''}
      <EmptyState title={w('noMatchTitle')} testid="stores-none">
        <Button onclick={() => model.clearFilters()}>{w('clearFilters')}</Button>
      </EmptyState>
    {:else}
      <EmptyState title={w('noOwnTitle')} text={w('noOwnText')} testid="stores-no-own">
        <Button onclick={() => model.setScope('key')}>{w('backToKey')}</Button>
      </EmptyState>
    {/if}
  {/if}
</div>

<style>
  @container pane (max-width: 700px) {
    /* The controls get a line of their own. */
    .view-head {
      flex-wrap: wrap;
      padding-block: var(--s-2);
    }
  }
</style>
