<script lang="ts">
import type { ComponentProps } from 'svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatVersion } from '#lib/format.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import LoadPreviews from './LoadPreviews.svelte';
import type { Columns } from './list-mode.svelte.ts';
import RowBadges from './RowBadges.svelte';
import ValueCell from './ValueCell.svelte';

interface Props {
  model: KeysModel;
  /** The row as it was listed. */
  row: KeyRow;
  /** Its `prefix` is the folder of the heading above the row. */
  name: ComponentProps<typeof KeyName>;
  columns: Columns;
  inValue: TextMatch | null;
  /** Whether the row follows a folder's rows, or is the first match after the keys with the typed prefix. */
  startsSection: boolean;
  onmark: () => void;
}

const { model, row, name, columns, inValue, startsSection, onmark }: Props = $props();
const viewMessages = useMessages(keysMessages);

const { live } = $derived(model.browser);
const item = $derived(live.current(row));
</script>

<div
  class="key-columns"
  class:first={startsSection}
  class:changed={live.isHighlighted(row.key)}
  class:deleted={live.isDeleted(row)}
  data-testid="key-row"
>
  <span role="gridcell" class="select">
    <Checkbox
      checked={model.browser.selection.has(row)}
      tabindex={-1}
      label={viewMessages('markKey', { key: name.shown })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="key hstack" class:grouped={name.prefix !== undefined} title={name.shown}>
    <KeyName {...name} />
    <RowBadges {model} {row} />
  </span>
  {#if columns.value}<ValueCell {model} row={item} found={item === row ? inValue : null} />{/if}
  {#if columns.size}
    {@const bytes = item.valueBytes ?? model.previews.of(item)?.valueBytes}
    <span role="gridcell" class="num dim">{#if bytes !== undefined}{formatBytes(bytes)}{:else if !columns.value && model.previews.isSkipped(item)}<LoadPreviews previews={model.previews} />{/if}</span>
  {/if}
  {#if columns.modRevision}<span role="gridcell" class="num faint">{formatInteger(item.modRevision)}</span>{/if}
  {#if columns.version}<span role="gridcell" class="num faint">{formatVersion(item.version)}</span>{/if}
</div>

<style>
  .key {
    gap: 6px;
  }
  .grouped {
    --key-folder: var(--fg-2);
    padding-left: var(--s-3);
  }
  .first {
    box-shadow: inset 0 1px var(--line-2);
  }
</style>
