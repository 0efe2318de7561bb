<script lang="ts">
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import { useMessages } from '#lib/context.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';
import type { AppState } from '../app-state.svelte.ts';
import { connectMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(connectMessages);

let input: HTMLInputElement | undefined = $state();
let failure = $state<string | null>(null);
let summary = $state<string | null>(null);
let imported = $state.raw<readonly string[]>([]);
const unverified = $derived(
  app.clusters.list
    .filter(({ name, skipsTlsVerification }) => skipsTlsVerification && imported.includes(name))
    .map(({ name }) => name),
);

async function exportAll(): Promise<void> {
  failure = null;
  try {
    const { text, count } = await app.client.call('profiles.export', {});
    const name = fileName(['raftdeck', 'connections'], 'json', Date.now());
    saveBlob(name, new Blob([text], { type: 'application/json' }));
    summary = w('exported', { n: count });
  } catch (error) {
    failure = errorText(error);
  }
}

async function importFile(): Promise<void> {
  const file = input?.files?.[0];
  if (file === undefined) return;
  failure = null;
  summary = null;
  imported = [];
  try {
    const text = await file.text();
    const { names, incomplete } = await app.client.call('profiles.import', { text });
    imported = names;
    const rest = incomplete.length === 0 ? '' : w('incomplete', { names: incomplete.join(', ') });
    summary = `${w('imported', { n: names.length })}. ${rest}`;
  } catch (error) {
    failure = errorText(error);
  } finally {
    // Resets the input so that the same file can be selected again.
    if (input !== undefined) input.value = '';
  }
}
</script>

<div class="transfer">
  <input
    bind:this={input}
    type="file"
    accept=".json,application/json"
    hidden
    data-testid="profiles-file"
    onchange={() => void importFile()}
  />
  <Button size="sm" icon="upload" testid="profiles-import" onclick={() => input?.click()}>
    {w('importFile')}
  </Button>
  {#if app.clusters.remotes.length > 0}
    <Button size="sm" icon="download" testid="profiles-export" onclick={() => void exportAll()}>
      {w('exportAll')}
    </Button>
  {/if}
  {#if failure !== null}
    <span class="xs t-danger" role="alert">{failure}</span>
  {:else}
    <span class="xs faint" role="status" data-testid="profiles-said">
      {summary ?? w('transferText')}
      {#if unverified.length > 0}
        <b class="t-warn">{w('importedUnverified', { names: unverified.join(', ') })}</b>
      {/if}
    </span>
  {/if}
</div>

<style>
  .transfer {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-2);
    margin-top: var(--s-4);
  }
</style>
