<script lang="ts">
import { onDestroy, onMount, untrack } from 'svelte';
import { asCallError } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Select from '#components/controls/Select.svelte';
import Icon from '#components/Icon.svelte';
import Notice from '#components/Notice.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDateTime, formatDuration, formatInteger } from '#lib/format.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysPastMessages } from './messages.ts';
import type { PastModel } from './past-model.svelte.ts';

interface Props {
  model: PastModel;
  browser: KeyBrowser;
  onback: () => void;
}

const { model: given, browser, onback }: Props = $props();
// Capture the model, because the field still fires a change event while the bar is being removed.
const model = untrack(() => given);
const app = useApp();
const w = useMessages(keysPastMessages);

/** The debounce delays before the list follows the slider or the field. */
const DRAG_MS = 120;
const TYPE_MS = 400;

let field: HTMLInputElement | undefined = $state();

const writtenAt = new Latest(() => model.timeOf(model.wanted));
const ages = new Latest(() => model.times(untrack(() => app.nowMs)));
const when = $derived(writtenAt.value ?? null);
const times = $derived(ages.value ?? []);
const isCompacted = $derived(
  browser.pages.problem !== null && asCallError(browser.pages.problem).code === 'Compacted',
);

// A compaction has moved the oldest readable revision.
$effect(() => {
  if (isCompacted) untrack(() => void model.readBounds());
});
onMount(() => field?.select());
onDestroy(() => model.dispose());
</script>

<div class="past hstack" role="group" aria-label={w('title')} data-testid="past-bar">
  <label class="field hstack">
    <span class="med title hstack t-warn"><Icon name="history" size={15} /> {w('title')}</span>
    <input
      bind:this={field}
      class="mono"
      type="number"
      min={model.oldest}
      max={model.newest}
      value={model.wanted}
      data-testid="past-revision"
      oninput={(event) => {
        const typed = event.currentTarget.valueAsNumber;
        if (typed >= model.oldest && typed <= model.newest) model.selectRevision(typed, TYPE_MS);
      }}
      onchange={(event) => {
        model.selectRevision(event.currentTarget.valueAsNumber, 0);
        event.currentTarget.value = String(model.wanted);
      }}
    />
  </label>
  <input
    class="slider"
    type="range"
    min={model.oldest}
    max={model.newest}
    value={model.wanted}
    aria-label={w('slider')}
    title={w('range', { oldest: formatInteger(model.oldest), newest: formatInteger(model.newest) })}
    data-testid="past-slider"
    oninput={(event) => model.selectRevision(event.currentTarget.valueAsNumber, DRAG_MS)}
  />
  <span class="sm ell tabular min-w-0" data-testid="past-when">
    {when === null
      ? w('range', { oldest: formatInteger(model.oldest), newest: formatInteger(model.newest) })
      : w('at', { when: formatDateTime(when) })}
  </span>
  {#if times.length > 0}
    <Select
      value=""
      label={w('ago')}
      hideLabel
      size="sm"
      width="130px"
      options={[
        { value: '', label: w('ago') },
        ...times.map(({ ageMs, revision }) => ({
          value: String(revision),
          label: formatDuration(ageMs, app.i18n.language),
        })),
      ]}
      testid="past-ago"
      onchange={(revision) => {
        if (revision !== '') model.selectRevision(Number(revision), 0);
      }}
    />
  {/if}
  <Button size="sm" variant="primary" testid="past-back" onclick={onback}>{w('back')}</Button>
</div>
{#if isCompacted}
  <Notice tone="warn" testid="past-compacted">
    {w('compacted', {
      revision: formatInteger(browser.past ?? 0),
      oldest: formatInteger(model.oldest),
    })}
    {#snippet action()}
      <Button size="sm" testid="past-earliest" onclick={() => model.selectRevision(model.oldest, 0)}>
        {w('earliest', { oldest: formatInteger(model.oldest) })}
      </Button>
    {/snippet}
  </Notice>
{/if}

<style>
  .past {
    gap: var(--s-3);
    flex: none;
    min-height: 38px;
    padding: 4px var(--gutter);
    border-bottom: 1px solid var(--warn);
    background: var(--warn-soft);
    color: var(--fg-1);
    white-space: nowrap;
  }
  .title,
  .field {
    gap: 6px;
  }
  .field input {
    width: 104px;
    height: 24px;
    padding: 0 6px;
    border: 1px solid var(--line-2);
    border-radius: 4px;
    background: var(--bg-0);
    font-variant-numeric: tabular-nums;
  }
  .slider {
    flex: 1;
    min-width: 80px;
    accent-color: var(--warn);
  }
  @container pane (max-width: 860px) {
    .past {
      flex-wrap: wrap;
    }
  }
</style>
