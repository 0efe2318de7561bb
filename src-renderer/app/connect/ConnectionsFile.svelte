<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import { useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import type { AppState } from '../app-state.svelte.ts';
import { exportConnections } from './export-connections.ts';
import { connectMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(connectMessages);

let input: HTMLInputElement | undefined = $state();
const call = new Call();
let summary = $state<string | null>(null);
let imported = $state.raw<readonly string[]>([]);
const unverified = $derived(
  app.clusters.list
    .filter(({ name, skipsTlsVerification }) => skipsTlsVerification && imported.includes(name))
    .map(({ name }) => name),
);

async function exportAll(): Promise<void> {
  await call.write({ action: 'profiles.export', clusterId: null }, () => exportConnections(app));
}

async function importFile(): Promise<void> {
  const field = input;
  const file = field?.files?.[0];
  if (field === undefined || file === undefined) return;
  summary = null;
  imported = [];
  await call.write({ action: 'profiles.import', clusterId: null, subject: file.name }, async () => {
    const text = await file.text();
    const result = await app.client.call('profiles.import', { text, skipSaved: true });
    const { names, incomplete, skipped = [] } = result;
    imported = names;
    const sentences = [w('imported', { n: names.length })];
    if (skipped.length > 0) {
      sentences.push(w('skippedSaved', { n: skipped.length, names: skipped.join(', ') }));
    }
    if (incomplete.length > 0) sentences.push(w('incomplete', { names: incomplete.join(', ') }));
    summary = joinSentences(...sentences);
  });
  // Resets the input so that the same file can be selected again.
  field.value = '';
}
</script>

<div class="transfer hstack">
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
  {#if call.error !== null}
    <span class="xs t-danger" role="alert" {@attach call.shown}>{call.errorText}</span>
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
    flex-wrap: wrap;
    margin-top: var(--s-4);
  }
</style>
