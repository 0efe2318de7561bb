<script lang="ts">
import Segments from '#components/controls/Segments.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClusterFormDialog from './ClusterFormDialog.svelte';
import { setupMessages } from './setup-messages.ts';

type Source = 'seed' | 'empty' | 'file';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(setupMessages);

let source = $state<Source>('empty');
let path = $state('');

const seed = $derived(cluster.setup?.seed ?? null);
const sources = $derived<Source[]>(seed === null ? ['empty', 'file'] : ['seed', 'empty', 'file']);

function onopen(): void {
  source = seed === null ? 'empty' : 'seed';
}

async function submit(): Promise<void> {
  const from = { seed: $state.snapshot(seed), empty: null, file: { path: path.trim() } }[source];
  await app.client.call('clusters.reset', { clusterId: cluster.id, from });
}
</script>

<ClusterFormDialog
  {app}
  dialog="reset"
  action="clusters.reset"
  title={w('resetTitle', { name: cluster.name })}
  intro={w('resetText')}
  testid="reset-cluster"
  submitLabel={w('resetDo')}
  busyLabel={w('resetting')}
  submitTestid="reset-do"
  danger
  invalid={source === 'file' && path.trim() === ''}
  {onopen}
  {submit}
>
  <div class="fields">
    <div>
      <Segments
        bind:value={source}
        label={w('source')}
        options={sources.map((value) => ({ value, label: w(`source_${value}`) }))}
        testid="reset-source"
      />
    </div>
    {#if source === 'seed'}
      <p class="sm mono path">{seed?.path}</p>
    {:else if source === 'file'}
      <TextField bind:value={path} label={w('path')} hint={w('pathHint')} mono testid="reset-path" />
    {/if}
    <p class="sm dim">{w('watchers')}</p>
  </div>
</ClusterFormDialog>

<style>
  .fields {
    display: grid;
    gap: var(--s-3);
  }
  .path {
    overflow-wrap: anywhere;
  }
</style>
