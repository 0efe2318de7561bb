<script lang="ts">
import IconButton from '../../../components/IconButton.svelte';
import Segments from '../../../components/Segments.svelte';
import TextField from '../../../components/TextField.svelte';
import { useMessages } from '../../../lib/context.ts';
import BulkMenuButton from '../bulk/BulkMenuButton.svelte';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import { keysBulkMessages } from '../bulk/messages.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import { keysMessages } from '../messages.ts';
import { keysSearchMessages } from '../search/messages.ts';
import type { ListKind } from './list-mode.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  browser: KeyBrowser;
  kind: ListKind;
  isFinding: boolean;
  /** The reason that writes are disabled, or null. */
  refusal: string | null;
  /** Moves the focus from the prefix field to the list. */
  onenter: () => void;
  /** Called when Esc is pressed in the empty prefix field. */
  onleave: () => void;
  onkind: (kind: ListKind) => void;
  onfind: () => void;
  onbulk: (kind: BulkKind) => void;
  onfile: (action: 'export' | 'import') => void;
}

const {
  browser,
  kind,
  isFinding,
  refusal,
  onenter,
  onleave,
  onkind,
  onfind,
  onbulk,
  onfile,
}: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);
const searchMessages = useMessages(keysSearchMessages);
const bulkMessages = useMessages(keysBulkMessages);

let search: HTMLInputElement | undefined = $state();

export function focus(): void {
  search?.focus();
  search?.select();
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape') {
    // Leaving the field enables single-letter shortcuts again. The event still reaches the view's own Esc handler.
    if (browser.prefixText === '') onleave();
    else {
      event.preventDefault();
      browser.type('');
    }
  } else if (event.key === 'ArrowDown' || event.key === 'Enter') {
    event.preventDefault();
    onenter();
  }
}
</script>

<div class="bar">
  <div class="grow" title={w('searchHint')}>
    <TextField
      value={browser.prefixText}
      bind:element={search}
      label={viewMessages('searchLabel')}
      hideLabel
      placeholder={viewMessages('searchPlaceholder')}
      icon="filter"
      kbd="/"
      mono
      testid="keys-search"
      oninput={(text) => browser.type(text)}
      {onkeydown}
    />
  </div>
  <Segments
    value={kind}
    label={w('kindLabel')}
    options={[
      { value: 'flat' as ListKind, label: w('flat'), icon: 'list', iconOnly: true },
      { value: 'tree' as ListKind, label: w('tree'), icon: 'tree', iconOnly: true },
    ]}
    testid="keys-kind"
    onchange={onkind}
  />
  <IconButton
    icon="search"
    outlined
    label="{searchMessages('open')} (F)"
    pressed={isFinding}
    testid="keys-find"
    onclick={onfind}
  />
  <IconButton
    icon="refresh"
    outlined
    label="{viewMessages('refresh')} (R)"
    testid="keys-refresh"
    onclick={() => void browser.refresh()}
  />
  <BulkMenuButton
    label={bulkMessages('more')}
    {refusal}
    testid="keys-more"
    {onbulk}
    onexport={() => onfile('export')}
    onimport={() => onfile('import')}
  />
</div>

<style>
  .bar {
    padding-right: var(--s-3);
  }
</style>
