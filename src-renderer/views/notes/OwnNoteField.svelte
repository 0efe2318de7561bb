<script lang="ts">
import { useMessages } from '#lib/context.ts';
import { MAX_OWN_NOTE_CHARS } from '#lib/limits.ts';
import { notesMessages } from './messages.ts';
import type { OwnNotesModel } from './own-notes.svelte.ts';

const { own, noteKey }: { own: OwnNotesModel; noteKey: string } = $props();
const w = useMessages(notesMessages);
const id = $props.id();

let area: HTMLTextAreaElement | undefined = $state();

const text = $derived(own.textOf(noteKey));
const saving = $derived(own.stateOf(noteKey));
const isBad = $derived(saving === 'failed' || saving === 'tooLong');
const statusText = $derived.by(() => {
  if (own.loading.error !== null) return w('ownLoadFailed', { error: own.loading.errorText });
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

<div class="own">
  <div class="head">
    <label for={id}>{w('ownTitle')}</label>
    <span class={['state', isBad && 't-danger']} role="status" data-testid="own-state" data-state={saving}>
      {statusText}
    </span>
  </div>
  <textarea
    {id}
    bind:this={area}
    rows="3"
    spellcheck="true"
    placeholder={w('ownPlaceholder')}
    aria-invalid={isBad ? 'true' : undefined}
    disabled={own.loading.error !== null}
    data-testid="own-note"
    bind:value={() => text, (value) => own.write(noteKey, value)}
    onblur={() => void own.save(noteKey)}
  ></textarea>
</div>

<style>
  .own {
    margin-top: var(--s-4);
    padding: var(--s-3) var(--gutter) 0;
    border-top: 1px solid var(--line-1);
  }
  .head {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
    margin-bottom: var(--s-1);
  }
  label {
    font-weight: var(--weight-strong);
    white-space: nowrap;
  }
  .state {
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
  .state.t-danger {
    color: var(--danger);
  }
  textarea {
    display: block;
    width: 100%;
    min-height: 64px;
    padding: 6px var(--s-2);
    border: 1px solid var(--line-3);
    border-radius: var(--r-2);
    background: var(--bg-0);
    resize: vertical;
    line-height: 18px;
    field-sizing: content;
    max-height: 320px;
  }
  textarea[aria-invalid='true'] {
    border-color: var(--danger);
  }
</style>
