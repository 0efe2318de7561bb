<script lang="ts">
import Button from '#components/controls/Button.svelte';
import TextArea from '#components/controls/TextArea.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import { displayText } from '#lib/bytes.ts';
import { useMessages, useT } from '#lib/context.ts';
import { acceptFiles } from '#lib/file-drop.ts';
import { formatPercent } from '#lib/format.ts';
import { phraseText } from '../findings/groups.ts';
import { Examination } from './examination.svelte.ts';
import { examineLogMessages } from './messages.ts';
import VerdictView from './VerdictView.svelte';

const { onclose }: { onclose: () => void } = $props();
const t = useT();
const w = useMessages(examineLogMessages);
const examination = new Examination();

let typed = $state('');
let picker: HTMLInputElement | undefined = $state();
const current = $derived(examination.state);
const report = $derived(current.kind === 'done' ? current.report : null);
const verdicts = $derived(report?.verdicts ?? []);

function examineText(text: string): void {
  if (text.trim() !== '') void examination.examine(new Blob([text]), w('pasted'));
}

function examineFile(file: File | undefined): void {
  if (file !== undefined) void examination.examine(file, displayText(file.name));
}

/** Pasted text bypasses the field, which would take seconds to lay out a long log. */
function take(event: Event, data: DataTransfer | null): void {
  if (data === null) return;
  event.preventDefault();
  event.stopPropagation();
  if (data.files.length > 0) examineFile(data.files[0]);
  else examineText(data.getData('text/plain'));
}

function takeFocus(element: HTMLElement): void {
  element.focus({ preventScroll: true });
}

$effect(() => () => examination.reset());
</script>

<!-- The dialog is modal, so every paste and drop is meant for it. -->
<svelte:document
  ondragovercapture={acceptFiles}
  ondropcapture={(event) => take(event, event.dataTransfer)}
  onpastecapture={(event) => take(event, event.clipboardData)}
/>

<Dialog
  open
  title={w('title')}
  intro={verdicts.length === 0 ? w('intro') : undefined}
  width="760px"
  testid="examine-log-dialog"
  {onclose}
>
  {#snippet subject()}
    {#if current.kind === 'done' && verdicts.length > 0}<span class="sm dim ell">{current.name}</span>{/if}
  {/snippet}
  <input
    bind:this={picker}
    type="file"
    hidden
    data-testid="log-file"
    onchange={({ currentTarget }) => {
      examineFile(currentTarget.files?.[0]);
      // Resets the input, so that the same file can be chosen again.
      currentTarget.value = '';
    }}
  />
  {#each report?.notes ?? [] as note}
    <Notice tone={verdicts.length === 0 ? 'danger' : 'warn'} testid="log-note">{phraseText(note)}</Notice>
  {/each}
  {#if current.kind === 'failed'}
    <Notice tone="danger" testid="log-note">{w('unreadable', current)}</Notice>
  {/if}
  {#if current.kind === 'reading'}
    <p class="ell" role="status">{w('reading', { name: current.name })}</p>
    <Meter value={current.fraction} label={w('progress')} valueText={formatPercent(current.fraction)} tone="plot" />
  {:else if verdicts.length > 0}
    {#if verdicts.filter(({ cause }) => cause !== null).length > 1}
      <Notice tone="warn">{w('oneAtATime')}</Notice>
    {/if}
    <!-- It takes the focus, so that the result is read out and the arrow keys scroll it. -->
    <section class="results vstack" data-testid="log-results" tabindex="-1" aria-label={current.kind === 'done' ? current.name : ''} {@attach takeFocus}>
      {#each verdicts as verdict}<VerdictView {verdict} />{/each}
    </section>
  {:else}
    <div data-autofocus>
      <TextArea
        bind:value={typed}
        label={w('paste')}
        hint={w('formats')}
        placeholder={w('placeholder')}
        rows={4}
        testid="log-text"
        onenter={() => examineText(typed)}
      />
    </div>
  {/if}
  {#snippet footer()}
    {#if verdicts.length > 0}
      <Button testid="log-another" onclick={() => examination.reset()}>{w('another')}</Button>
    {:else}
      <Button icon="file" onclick={() => picker?.click()}>{w('choose')}</Button>
    {/if}
    {#if typed.trim() !== '' && verdicts.length === 0}
      <Button variant="primary" testid="log-examine" onclick={() => examineText(typed)}>{w('examine')}</Button>
    {/if}
    <Button testid="log-close" onclick={onclose}>{t('common.close')}</Button>
  {/snippet}
</Dialog>

<style>
  .results {
    gap: var(--s-4);
    outline: none;
  }
  .results > :global(* + *) {
    padding-top: var(--s-4);
    border-top: 1px solid var(--line-1);
  }
  [data-autofocus] :global(textarea) {
    min-height: 82px;
  }
</style>
