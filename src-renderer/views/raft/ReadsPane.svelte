<script lang="ts">
import { onMount } from 'svelte';
import { errorText, localize } from '#api/client.ts';
import { plainPreview } from '#common/values/preview.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import PreviewText from '#components/values/PreviewText.svelte';
import type { ConsistencyView } from '#contract/raft/reads.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import {
  findInconsistentNodes,
  isResponse,
  newestOf,
  type Read,
  type ReadsModel,
} from './reads-model.svelte.ts';
import { scenarioMessages } from './scenario-messages.ts';

const { model, refusal }: { model: ReadsModel; refusal: string } = $props();
const w = useMessages(scenarioMessages);

const view = $derived(model.view);
const newest = $derived(view === null ? 0 : newestOf(view));
const verdict = $derived(view === null ? null : findInconsistentNodes(view));
const names = (list: readonly string[]) => list.join(', ');

onMount(() => {
  model.followReads();
  return () => model.dispose();
});

type Member = ConsistencyView['members'][number];

const columns: Columns<Member> = $derived([
  { label: w('colNode'), kind: 'name', class: 'med', value: (member) => member.name },
  { label: w('serializable'), width: grow(0), cell: serializable, testid: 'serializable' },
  { label: w('linearizable'), width: grow(0), cell: linearizable, testid: 'linearizable' },
]);
</script>

{#snippet serializable(member: Member)}{@render cell(member.serializable)}{/snippet}
{#snippet linearizable(member: Member)}{@render cell(member.linearizable)}{/snippet}

{#snippet cell(read: Read)}
  {#if read === null}
    <span class="faint">{w('asking')}</span>
  {:else if isResponse(read)}
    {@const isStale = read.modRevision < newest}
    <span class="value flex-row min-w-0 items-baseline">
      {#if read.value === null}
        <span class="faint">{w('noValue')}</span>
      {:else}
        <span class="mono ell" class:t-warn={isStale}><PreviewText preview={plainPreview(typedBytes(model.key), read.value)} /></span>
      {/if}
      {#if isStale}<span class="t-warn xs" title={w('staleTitle')}>{w('stale')}</span>{/if}
    </span>
    <span class="xs faint">
      {w('atRevision', { revision: String(read.modRevision), ms: read.tookMs.toFixed(1) })}
    </span>
  {:else}
    <span class="t-danger sm error line-clamp" title={localize(read.error)}>{localize(read.error)}</span>
  {/if}
{/snippet}

<div class="flex-column gap-3 inset-3">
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
      busy={model.writing.isRunning}
      disabled={model.key === '' || refusal !== ''}
      title={refusal || undefined}
      testid="reads-write"
      onclick={() => void model.writeNext()}>{w('writeNext')}</Button>
  </div>
  <CallError call={model.writing} text={(error) => w('writeFailed', { error })} />
  {#if model.isNotNumber}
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
<Table
  label={w('tabReads')}
  {columns}
  rows={view?.members ?? []}
  rowAttributes={({ name }) => ({ 'data-testid': `reads-${name}` })}
  tall
  testid="reads"
/>

<style>
  .line {
    display: flex;
    align-items: flex-end;
    gap: var(--s-2);
  }
  .error {
    white-space: normal;
  }
</style>
