<script lang="ts">
import { onMount, untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import CallError from '#components/CallError.svelte';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { MAX_ASSIGNMENTS, MAX_SCHEMA_BYTES } from '#contract/values/decoded.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { acceptFiles } from '#lib/file-drop.ts';
import { formatBytes } from '#lib/format.ts';
import { decoderMessages } from './messages.ts';
import { SchemaForm } from './schema-form.svelte.ts';

interface Props {
  decoder: DecoderClient;
  /** The key whose folder is proposed as a prefix. */
  key: Uint8Array | null;
  onsaved: () => void;
  onclose: () => void;
}

const { decoder, key, onsaved, onclose }: Props = $props();
const app = useApp();
const w = useMessages(decoderMessages);

const form = untrack(() => new SchemaForm(decoder));
let chooser: HTMLInputElement | undefined = $state();
let tooLarge = $state<string | null>(null);

const options = $derived([
  { value: '', label: w('chooseType'), disabled: true },
  ...(form.types ?? []).map((type) => ({ value: type, label: type })),
]);

onMount(() => void form.load(key));

async function add(list: FileList | null | undefined): Promise<void> {
  const chosen = [...(list ?? [])];
  // Resets the input so that the same file can be selected again.
  if (chooser !== undefined) chooser.value = '';
  tooLarge = chosen.find(({ size }) => size > MAX_SCHEMA_BYTES)?.name ?? null;
  if (tooLarge !== null) return;
  try {
    const read = chosen.map(async (file) => ({
      name: file.name,
      content: new Uint8Array(await file.arrayBuffer()),
    }));
    await form.add(await Promise.all(read));
  } catch (error) {
    form.error = error;
  }
}

async function save(): Promise<void> {
  if (!(await form.save(app.cluster?.id ?? null))) return;
  app.toasts.done(w('saved'));
  onsaved();
  onclose();
}
</script>

<Dialog
  open
  title={w('schemasTitle')}
  intro={w('schemasIntro')}
  width="680px"
  locked={form.saving.isRunning}
  testid="schemas-dialog"
  {onclose}
>
  <section
    class="vstack"
    aria-label={w('files')}
    ondragover={acceptFiles}
    ondrop={(event) => {
      event.preventDefault();
      void add(event.dataTransfer?.files);
    }}
  >
    <div class="flex justify-between items-center">
      <h3>{w('files')}</h3>
      <span data-autofocus>
        <Button size="sm" icon="upload" onclick={() => chooser?.click()}>{w('addFiles')}</Button>
      </span>
    </div>
    {#if form.files.length === 0}
      <p class="drop sm dim framed">{w('filesHint')}</p>
    {:else}
      <ul class="framed">
        {#each form.files as { name, content } (name)}
          <li class="vstack items-center" data-testid="schema-file">
            <span class="mono ell" title={name}>{name}</span>
            <span class="sm faint">{formatBytes(content.length)}</span>
            <IconButton icon="close" size="sm" label={w('removeFile', { name })} onclick={() => void form.remove(name)} />
          </li>
        {/each}
      </ul>
    {/if}
    <input
      bind:this={chooser}
      type="file"
      multiple
      hidden
      data-testid="schema-chooser"
      onchange={() => void add(chooser?.files)}
    />
  </section>
  {#if tooLarge !== null}
    <Notice tone="danger">{w('fileTooLarge', { name: tooLarge, max: formatBytes(MAX_SCHEMA_BYTES) })}</Notice>
  {:else if form.error !== null}
    <Notice tone="danger" testid="schema-problem">{errorText(form.error)}</Notice>
  {:else}
    <CallError call={form.saving} testid="schema-problem" />
  {/if}
  <section class="vstack" aria-label={w('prefixes')}>
    <div class="flex justify-between items-center">
      <h3>{w('prefixes')}</h3>
      <Button
        size="sm"
        icon="plus"
        disabled={form.rows.length >= MAX_ASSIGNMENTS}
        testid="schema-add-prefix"
        onclick={() => form.rows.push({ prefix: '', type: '' })}
      >{w('addPrefix')}</Button>
    </div>
    {#each form.rows as row, index (row)}
      {@const isListed = options.some(({ value }) => value === row.type)}
      <div class="row vstack items-center">
        <TextField bind:value={row.prefix} label={w('prefix')} placeholder={w('everyKey')} hideLabel mono testid="schema-prefix" />
        <Select
          bind:value={row.type}
          label={w('type')}
          hideLabel
          options={isListed ? options : [...options, { value: row.type, label: row.type, disabled: true }]}
          testid="schema-type"
        />
        <IconButton icon="close" size="sm" label={w('removePrefix', { prefix: row.prefix })} onclick={() => form.rows.splice(index, 1)} />
      </div>
    {/each}
  </section>
  {#snippet footer()}
    <CancelButton running={form.saving.isRunning} {onclose} />
    <Button
      variant="primary"
      disabled={!form.isLoaded || form.types === null || !form.isComplete}
      title={form.isComplete ? undefined : w('incomplete')}
      busy={form.saving.isRunning}
      testid="schemas-save"
      onclick={() => void save()}
    >{w('save')}</Button>
  {/snippet}
</Dialog>

<style>
  h3 {
    margin: 0;
    font-size: var(--text-sm);
    font-weight: var(--weight-strong);
  }
  .drop {
    padding: var(--s-5) var(--s-3);
    border: 1px dashed var(--line-3);
    text-align: center;
  }
  ul {
    max-height: 176px;
    overflow: auto;
  }
  li {
    grid-template-columns: minmax(0, 1fr) auto auto;
    padding: 2px var(--s-1) 2px var(--s-3);
  }
  .row {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) auto;
    padding-right: var(--s-1);
  }
</style>
