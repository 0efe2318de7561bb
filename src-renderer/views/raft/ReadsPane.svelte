<script lang="ts">
import { onMount } from 'svelte';
import { errorText, localize } from '#api/client.ts';
import Button from '#components/Button.svelte';
import ExactText from '#components/ExactText.svelte';
import Notice from '#components/Notice.svelte';
import TextField from '#components/TextField.svelte';
import { displayShort } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import {
  findInconsistentNodes,
  isResponse,
  newestOf,
  type Read,
  type ReadsModel,
} from './reads-model.svelte.ts';
import { scenarioMessages } from './scenario-messages.ts';

const { model }: { model: ReadsModel } = $props();
const w = useMessages(scenarioMessages);

const MAX_VALUE_CHARS = 24;
const view = $derived(model.view);
const newest = $derived(view === null ? 0 : newestOf(view));
const verdict = $derived(view === null ? null : findInconsistentNodes(view));
const names = (list: readonly string[]) => list.join(', ');

onMount(() => {
  model.follow();
  return () => model.dispose();
});
</script>

{#snippet cell(read: Read)}
  {#if read === null}
    <span class="faint">{w('asking')}</span>
  {:else if isResponse(read)}
    {@const isStale = read.modRevision < newest}
    <span class="value">
      {#if read.value === null}
        <span class="faint">{w('noValue')}</span>
      {:else}
        <span class="mono ell" class:t-warn={isStale}><ExactText shown={displayShort(read.value, MAX_VALUE_CHARS)} /></span>
      {/if}
      {#if isStale}<span class="t-warn xs" title={w('staleTitle')}>{w('stale')}</span>{/if}
    </span>
    <span class="xs faint">
      {w('atRevision', { revision: String(read.modRevision), ms: read.tookMs.toFixed(1) })}
    </span>
  {:else}
    <span class="t-danger sm error" title={localize(read.error)}>{localize(read.error)}</span>
  {/if}
{/snippet}

<div class="part">
  <p class="sm dim">{w('readsNote')}</p>
  <div class="line">
    <TextField
      label={w('key')}
      value={model.key}
      mono
      testid="reads-key"
      oninput={(text) => model.choose(text)}
    />
    <Button
      busy={model.isWriting}
      disabled={model.key === ''}
      testid="reads-write"
      onclick={() => void model.writeNext()}>{w('writeNext')}</Button>
  </div>
  {#if model.writeError !== null}
    <Notice tone="danger">{w('writeFailed', { error: errorText(model.writeError) })}</Notice>
  {:else if model.isNotNumber}
    <Notice tone="danger">{w('notNumber')}</Notice>
  {/if}
  <p class="sm" role="status" data-testid="reads-verdict">
    {#if verdict !== null && verdict.stale.length > 0}
      <span class="t-warn">{w('differ', { nodes: names(verdict.stale) })}</span>
    {:else if verdict !== null && view?.members.some((one) => isResponse(one.serializable))}
      {w('agree')}
    {/if}
    {#if verdict !== null && verdict.withoutQuorum.length > 0}
      <span class="t-danger">{w('refused', { nodes: names(verdict.withoutQuorum) })}</span>
    {/if}
  </p>
</div>
<div class="tbl reads" role="table" aria-label={w('tabReads')} data-testid="reads">
  <div class="tr th" role="row">
    <span role="columnheader">{w('colNode')}</span>
    <span role="columnheader">{w('serializable')}</span>
    <span role="columnheader">{w('linearizable')}</span>
  </div>
  {#each view?.members ?? [] as member (member.name)}
    <div class="tr" role="row" data-testid="reads-{member.name}">
      <span role="rowheader" class="med ell">{member.name}</span>
      <span role="cell" class="cell" data-testid="serializable">{@render cell(member.serializable)}</span>
      <span role="cell" class="cell" data-testid="linearizable">{@render cell(member.linearizable)}</span>
    </div>
  {/each}
</div>

<style>
  .part {
    display: flex;
    flex-direction: column;
    gap: var(--s-3);
    padding: var(--s-3) var(--gutter);
  }
  .line {
    display: flex;
    align-items: flex-end;
    gap: var(--s-2);
  }
  .reads {
    grid-template-columns: minmax(40px, auto) minmax(0, 1fr) minmax(0, 1fr);
    border-top: 1px solid var(--line-1);
  }
  .reads .tr {
    column-gap: var(--s-3);
  }
  .reads .tr:not(.th) {
    height: auto;
    min-height: 44px;
    padding-block: var(--s-1);
  }
  .cell {
    display: flex;
    flex-direction: column;
    min-width: 0;
    white-space: normal;
  }
  .value {
    display: flex;
    gap: var(--s-2);
    align-items: baseline;
    min-width: 0;
  }
  .error {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
</style>
