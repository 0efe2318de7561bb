<!-- Summarises how an import would change an existing key, and opens to show the entire difference. -->
<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import ChangeSummary from '#components/changes/ChangeSummary.svelte';
import DeferredSummary from '#components/changes/DeferredSummary.svelte';
import Icon from '#components/Icon.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import type { ImportCheck, ImportedValues } from '#contract/keys/transfer.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { ImportRun } from './import-run.svelte.ts';
import { keysTransferMessages } from './messages.ts';

const { run, sample }: { run: ImportRun; sample: ImportCheck['sample'][number] } = $props();
const w = useMessages(keysTransferMessages);

const reading = new Call();
let isOpen = $state(false);
let values = $state.raw<ImportedValues | null>(null);

const { key } = $derived(sample);
const sideOf = (value: Uint8Array | null) =>
  value && { clusterId: run.clusterId, key, value, isSecret: values?.isSecret };

async function toggle(): Promise<void> {
  isOpen = !isOpen;
  if (!isOpen || values !== null) return;
  const result = await reading.read(() => run.readValues(key));
  if (result.ok) values = result.value;
}
</script>

{#snippet sides()}<span class="xs faint">{w('here')} → {w('inFile')}</span>{/snippet}

{#if sample.summary}
  <!-- The preview keeps no values that are too large for a summary. -->
  <span class="line" data-testid="import-difference">
    {@render sides()}<ChangeSummary summary={sample.summary} isChanged />
  </span>
{:else}
  <button type="button" class="line" aria-expanded={isOpen} title={w('showDifference')} data-testid="import-difference" onclick={toggle}>
    <span class="mark faint"><Icon name={isOpen ? 'down' : 'right'} size={12} /></span>
    {@render sides()}<DeferredSummary requests={run.summaries} item={key} />
  </button>
{/if}
{#if isOpen}
  <CallError call={reading} testid="import-values-failed" />
  {#if values !== null}
    <ValueDiff
      client={run.client}
      before={sideOf(values.before)}
      after={sideOf(values.after)}
      label={w('differenceOf', { key: displayBytes(key) })}
      isInline
      hasCounts={false}
      testid="import-values"
    />
  {/if}
{/if}

<style>
  .line {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
    width: 100%;
    border-radius: var(--r-1);
    text-align: start;
    white-space: nowrap;
  }
  button:hover {
    background: var(--bg-2);
  }
  .mark {
    display: flex;
    align-self: center;
    margin-right: calc(-1 * var(--s-1));
  }
</style>
