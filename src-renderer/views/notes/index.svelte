<script lang="ts">
import { onMount, tick, untrack } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Skeleton from '#components/Skeleton.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { registerAll, useApp, useMessages } from '#lib/context.ts';
import type { ViewProps } from '#lib/view.ts';
import {
  keepFields,
  useKept,
  useKeptState,
  usePlace,
  useScroll,
} from '#lib/workspace/view-state.svelte.ts';
import { ExperimentRunner } from './experiment-runner.svelte.ts';
import FitPage from './FitPage.svelte';
import type { Answers } from './fit.ts';
import { fitMessages } from './fit-messages.ts';
import Matrix from './Matrix.svelte';
import { notesMessages } from './messages.ts';
import { NotesModel, SYSTEM_NAMES, SYSTEMS } from './notes-model.svelte.ts';
import { noteKey, OwnNotesModel } from './own-notes.svelte.ts';
import RowDetail from './RowDetail.svelte';

const { cluster, client }: Omit<ViewProps, 'cluster'> & { cluster: ClusterSummary | null } =
  $props();
const app = useApp();
const w = useMessages(notesMessages);
const fitText = useMessages(fitMessages);
const own = useKept('own notes', () => new OwnNotesModel(client));
const model = untrack(() => new NotesModel(client, own));
const runner = untrack(() => new ExperimentRunner(client, cluster?.id ?? null));

let search: HTMLInputElement | undefined = $state();
let matrix: Matrix | undefined = $state();
let detail: RowDetail | undefined = $state();
let page = $state<'fit' | 'table'>('fit');
const fit = useKeptState<{ answers: Answers }>('fit', { answers: {} });
const scroll = useScroll('matrix');

const language = $derived(app.i18n.language);
const shown = $derived(model.shown(language));
const open = $derived(model.open(shown));

onMount(() => {
  void model.load();
  void own.load();
  return () => {
    own.flush();
    runner.dispose();
  };
});

keepFields('runner', runner, ['chosenId']);
usePlace({
  read: () => {
    if (page === 'fit') return {};
    return {
      page,
      search: model.query,
      topic: model.topicId,
      system: model.system === 'all' ? null : model.system,
      show: model.show === 'all' ? null : model.show,
      open: model.openKey,
    };
  },
  go: (params) => {
    const { search = '', topic = '', system, show, row, open = null } = params;
    page = params.page === 'table' || topic !== '' ? 'table' : 'fit';
    model.query = search;
    model.topicId = topic;
    model.system = SYSTEMS.find((one) => one === system) ?? 'all';
    model.show = show === 'own' ? show : 'all';
    // A link names a row within its topic.
    model.openKey = row === undefined ? open : noteKey(topic, row);
    if (row !== undefined) scroll.topPx = 0;
  },
  steps: ['page', 'open'],
});
// Search results are rows of the full comparison.
$effect(() => {
  if (model.query.trim() !== '') page = 'table';
});
$effect(() =>
  registerAll(app.shortcuts, [
    { keys: '/', label: () => w('search'), group: () => w('title'), run: () => search?.focus() },
    {
      keys: 'n',
      label: () => w('ownShortcut'),
      group: () => w('title'),
      when: () => page === 'table',
      run: () => detail?.note(),
    },
    {
      keys: 't',
      label: () => w('tryShortcut'),
      group: () => w('title'),
      when: () =>
        page === 'table' && open?.row.etcd.tryIt !== undefined && model.systems.includes('etcd'),
      run: () => detail?.run(),
    },
  ]),
);
// Offers the topics in the command palette while this view is open.
$effect(() =>
  app.offer(() =>
    model.topics.map((topic) => ({
      id: `note-${topic.id}`,
      label: () => `${w('title')}: ${topic.title[language]}`,
      icon: 'book',
      run: () => {
        page = 'table';
        model.clearFilters();
        model.topicId = topic.id;
      },
    })),
  ),
);

function showRow(key: string): void {
  model.clearFilters();
  model.openKey = key;
  scroll.topPx = 0;
  page = 'table';
  void backToRow();
}

async function backToRow(): Promise<void> {
  await tick();
  matrix?.focusOpen();
}
</script>

<div class="view" data-testid="view-notes">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" role="status" data-testid="notes-say">
      {page === 'table' && model.isFiltered && model.loaded
        ? w('found', { n: shown.length, total: model.total })
        : w('summary')}
    </p>
    <div class="acts">
      <Segments
        bind:value={page}
        label={w('page')}
        testid="notes-page"
        options={[
          { value: 'fit' as const, label: fitText('ui.title') },
          { value: 'table' as const, label: w('comparison') },
        ]}
      />
      <TextField
        bind:value={model.query}
        bind:element={search}
        label={w('search')}
        hideLabel
        icon="search"
        placeholder={w('searchPlaceholder')}
        kbd="/"
        width="min(200px, 19cqw)"
        testid="notes-search"
        onkeydown={(event) => {
          if (event.key === 'Escape') model.query = '';
          if (event.key !== 'ArrowDown') return;
          event.preventDefault();
          matrix?.focusOpen();
        }}
      />
    </div>
  </header>
  {#if model.loading.error !== null}
    <EmptyState title={w('failedTitle')} text={model.loading.errorText}>
      <Button onclick={() => void model.load()}>{w('retry')}</Button>
    </EmptyState>
  {:else if !model.loaded}
    <Skeleton label={w('loading')} columns={['16%', '24%', '24%', '24%']} />
  {:else if model.topics.length === 0}
    <EmptyState title={w('emptyTitle')} />
  {:else if page === 'fit'}
    <FitPage bind:answers={fit.answers} rows={model.rows} onrow={showRow} />
  {:else}
    <div class="bar">
      <Select
        bind:value={model.topicId}
        label={w('topic')}
        hideLabel
        width="190px"
        testid="notes-topic"
        options={[
          { value: '', label: w('allTopics') },
          ...model.topics.map(({ id, title }) => ({ value: id, label: title[language] })),
        ]}
      />
      <Segments
        bind:value={model.system}
        label={w('systems')}
        testid="notes-system"
        options={[
          { value: 'all' as const, label: w('allSystems') },
          ...SYSTEMS.map((system) => ({ value: system, label: SYSTEM_NAMES[system] })),
        ]}
      />
      <Select
        bind:value={model.show}
        label={w('show')}
        hideLabel
        width="160px"
        testid="notes-show"
        options={[
          { value: 'all' as const, label: w('showAllRows') },
          { value: 'own' as const, label: w('showOwn') },
        ]}
      />
      {#if model.isFiltered}
        <Button variant="quiet" testid="notes-clear" onclick={() => model.clearFilters()}>
          {w('clearFilters')}
        </Button>
      {/if}
    </div>
    {#if open === null}
      <EmptyState title={w('noMatchTitle')} testid="notes-none">
        <Button onclick={() => model.clearFilters()}>{w('clearFilters')}</Button>
      </EmptyState>
    {:else}
      <div class="split">
        <Matrix
          bind:this={matrix}
          {model}
          {own}
          {shown}
          {scroll}
          {open}
          onenter={() => detail?.focus()}
        />
        <RowDetail
          bind:this={detail}
          {model}
          {own}
          {runner}
          entry={open}
          onleave={() => void backToRow()}
        />
      </div>
    {/if}
  {/if}
</div>

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 420px;
    flex: 1;
    min-height: 0;
  }
  @container pane (max-width: 1132px) {
    .split {
      grid-template-columns: minmax(0, 1fr) 332px;
    }
  }
  /* Moves the detail pane below the table, so that each store keeps its column. */
  @container pane (max-width: 900px) {
    .split {
      grid-template: minmax(0, 3fr) minmax(0, 2fr) / minmax(0, 1fr);
    }
  }
  @container pane (max-width: 700px) {
    /* The controls get a line of their own. */
    .view-head {
      flex-wrap: wrap;
      padding-block: var(--s-2);
    }
    .split {
      grid-template: minmax(0, 1fr) / minmax(0, 2fr) minmax(0, 3fr);
    }
  }
</style>
