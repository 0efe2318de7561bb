<script lang="ts">
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages } from '#lib/context.ts';
import type { ConnectForm } from './connect-form.svelte.ts';
import { connectMessages } from './messages.ts';
import { METRICS_PORT, suggestedMetrics } from './metrics-addresses.ts';

/** `isRequested` is set if the user opened the form to fill in this field. */
const { form, isRequested }: { form: ConnectForm; isRequested: boolean } = $props();
const w = useMessages(connectMessages);

let root: HTMLElement | undefined = $state();
let input: HTMLInputElement | undefined = $state();
const { fields } = $derived(form);
const suggestion = $derived(suggestedMetrics(fields.addresses, fields.tunnel.kind).join(', '));
const error = $derived.by((): string | null => {
  const problem = fields.metricsProblem;
  if (!form.touched || problem === null) return null;
  return w(problem.key, { address: 'address' in problem ? problem.address : '' });
});

$effect(() => {
  if (!isRequested) return;
  input?.focus();
  root?.scrollIntoView({ block: 'center' });
});

function acceptSuggestion(): void {
  fields.metrics = suggestion;
  input?.focus();
}
</script>

<div class="mt-3" bind:this={root}>
  <TextField
    bind:value={fields.metrics}
    bind:element={input}
    label={w('metrics')}
    mono
    hint={w('metricsHint')}
    {error}
    testid="connect-metrics"
  />
  {#if suggestion !== '' && fields.metrics.trim() === ''}
    <div class="suggestion">
      <Button size="sm" testid="connect-metrics-suggestion" onclick={acceptSuggestion}>
        {w('metricsSuggest', { port: String(METRICS_PORT) })}
      </Button>
      <span class="xs dim mono ell" title={suggestion}>{suggestion}</span>
    </div>
  {/if}
</div>

<style>
  .suggestion {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: var(--s-2);
    margin-top: var(--s-2);
  }
</style>
