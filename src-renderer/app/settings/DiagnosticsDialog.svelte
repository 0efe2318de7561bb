<script lang="ts">
import { onMount } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import CallError from '#components/CallError.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { Diagnostics } from '#contract/app/app.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import { saveBlob } from '#lib/save-file.ts';
import type { AppState } from '../app-state.svelte.ts';
import { aboutAppMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(aboutAppMessages);

let found = $state.raw<Diagnostics | null>(null);
const call = new Call();

// The zip is made first, so that the list shows exactly what is saved.
onMount(() => {
  void call
    .read((signal) => app.client.call('app.diagnostics', {}, { signal }))
    .then((result) => {
      if (result.ok) found = result.value;
    });
  return () => call.reset();
});

function save(): void {
  if (found === null) return;
  const { fileName, zip } = found;
  saveBlob(fileName, new Blob([new Uint8Array(zip)], { type: 'application/zip' }));
  close();
}

function close(): void {
  if (app.dialog === 'diagnostics') app.dialog = null;
}

const columns: Columns<Diagnostics['files'][number]> = $derived([
  { label: w('diagFile'), width: grow(0), class: 'mono', value: (file) => file.path },
  { label: w('diagSize'), kind: 'number', value: (file) => formatBytes(file.bytes) },
]);
</script>

<FormDialog
  cluster={null}
  title={w('diagTitle')}
  intro={w('diagIntro')}
  testid="diagnostics"
  submitLabel={w('diagSave')}
  submitTestid="diagnostics-save"
  invalid={found === null}
  submit={save}
  onclose={close}
>
  {#if call.error !== null}
    <CallError {call} text={(error) => w('diagFailed', { error })} />
  {:else if found === null}
    <p class="dim" role="status">{w('diagCollecting')}</p>
  {:else}
    <Table
      label={w('diagTitle')}
      {columns}
      rows={found.files}
      rowAttributes={() => ({ 'data-testid': 'diagnostics-file' })}
      flush
    />
    <p class="dim">{joinSentences(w('diagRedacted', { n: found.redactions }), w('diagStill'))}</p>
  {/if}
</FormDialog>
