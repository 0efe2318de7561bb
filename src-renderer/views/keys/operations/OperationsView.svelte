<script lang="ts">
import { onMount, untrack } from 'svelte';
import Button from '#components/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Icon from '#components/Icon.svelte';
import { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle } from '#components/operations/operation-title.ts';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import VirtualList from '#components/VirtualList.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import { isFocusLost } from '#lib/lost-focus.ts';
import OperationDetail from './OperationDetail.svelte';

interface Props {
  model: OperationsModel;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  onclose: () => void;
}

const { model, refusal, onclose }: Props = $props();
const app = useApp();
const w = useMessages(keysOperationsMessages);

const ROW_PX = 44;
const TITLE_CHARS = 32;
const all = $derived(model.all ?? []);
const chosenAt = $derived(model.chosen === null ? -1 : all.indexOf(model.chosen));
let list: VirtualList | undefined = $state();

onMount(() => {
  // Pin the selection, so that a newly started operation does not replace it.
  model.choose(untrack(() => model.chosen?.id ?? null));
  list?.focus();
});

// The focused button may have been removed.
$effect(() => {
  void model.chosen?.isRunning;
  void model.chosen?.id;
  if (isFocusLost()) list?.focus();
});

function choose(index: number): void {
  model.choose(all[index]?.id ?? null);
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (the nested list handles the keyboard) -->
<div class="split beside" role="group" aria-label={w('open')} data-testid="operations-view">
  <div class="side">
    {#if all.length > 0}
      <VirtualList
        bind:this={list}
        count={all.length}
        label={w('open')}
        kind="listbox"
        rowPx={ROW_PX}
        active={chosenAt}
        selected={chosenAt}
        keyOf={(i) => all[i]?.id ?? i}
        onactive={choose}
        testid="operations-list"
      >
        {#snippet row(i: number)}
          {@const one = all[i]}
          {#if one !== undefined}
            {@const state = model.stateOf(one)}
            {@const warns = state === 'cutOff' || state === 'unreadable'}
            {@const progress = model.progressOf(one)}
            {@const isInPart = progress.total > 0 && progress.looked < progress.total}
            <div class="row" data-testid="operations-row" data-state={state}>
              <span class="ell" title={operationTitle(w, one, all, 200)}>
                {operationTitle(w, one, all, TITLE_CHARS)}
              </span>
              <span class="state" class:t-warn={warns}>
                {#if warns}<Icon name="alert" size={12} />{/if}{w(state)}
              </span>
              <span class="xs faint">{formatWhen(one.startedAtMs, app.nowMs)}</span>
              <span class="xs faint num">{isInPart ? w('looked', progress) : ''}</span>
            </div>
          {/if}
        {/snippet}
      </VirtualList>
    {:else if model.all !== null}
      <EmptyState title={w('none')} text={w('noneText')} testid="operations-none" />
    {/if}
    <footer>
      <Button variant="quiet" kbd="Esc" testid="operations-close" onclick={onclose}>
        {w('close')}
      </Button>
    </footer>
  </div>
  {#if model.chosen !== null}
    <OperationDetail {model} operation={model.chosen} {refusal} />
  {/if}
</div>

<style>
  .split {
    display: grid;
    grid-template-columns: minmax(340px, 41%) minmax(0, 1fr);
    flex: 1;
    min-height: 0;
    --upper: 70%;
  }
  .side {
    display: flex;
    flex-direction: column;
    min-height: 0;
    border-right: 1px solid var(--line-1);
  }
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-content: center;
    column-gap: var(--s-3);
    height: 100%;
    padding: 0 var(--s-4) 0 var(--gutter);
  }
  .state {
    display: inline-flex;
    align-items: center;
    justify-content: flex-end;
    gap: 4px;
  }
  footer {
    margin-top: auto;
    padding: var(--s-2) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
</style>
