<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { MAX_OWN_NOTE_CHARS } from '#lib/limits.ts';
import { storeComparisonMessages } from './messages.ts';
import type { OwnNotesModel } from './own-notes.svelte.ts';

const { own, noteKey }: { own: OwnNotesModel; noteKey: string } = $props();
const w = useMessages(storeComparisonMessages);

let area: HTMLTextAreaElement | undefined = $state();

const text = $derived(own.textOf(noteKey));
const saving = $derived(own.stateOf(noteKey));
const isBad = $derived(saving === 'failed' || saving === 'tooLong');
const statusText = $derived.by(() => {
  if (own.loadError !== '') return w('ownLoadFailed', { error: own.loadError });
  if (saving === 'tooLong') return w('ownLong', { n: text.length - MAX_OWN_NOTE_CHARS });
  if (saving === 'failed') return w('ownFailed', { error: own.errorOf(noteKey) ?? '' });
  if (saving === 'saving') return w('ownSaving');
  if (saving === 'unsaved') return w('ownUnsaved');
  return text === '' ? '' : w('ownSaved');
});

$effect(() => own.showError(noteKey));

export function focus(): void {
  area?.focus();
}
</script>

<div class="flex-row items-baseline gap-3">
  <textarea
    bind:this={area}
    rows="1"
    aria-label={w('ownTitle')}
    spellcheck="true"
    placeholder={w('ownPlaceholder')}
    aria-invalid={isBad ? 'true' : undefined}
    readonly={!own.isLoaded}
    data-testid="own-note"
    bind:value={() => text, (value) => own.write(noteKey, value)}
    onblur={() => void own.save(noteKey)}
  ></textarea>
  <span class={isBad ? 't-danger' : 'faint'} role="status" data-testid="own-state" data-state={saving}>
    {statusText}
  </span>
</div>

<style>
  textarea {
    flex: none;
    width: 66%;
    padding: var(--s-1) var(--s-2);
    border: 1px solid var(--line-3);
    border-radius: var(--r-2);
    background: var(--bg-0);
    color: var(--fg-1);
    resize: vertical;
    field-sizing: content;
    max-height: 320px;
  }
  textarea[aria-invalid='true'] {
    border-color: var(--danger);
  }
</style>
