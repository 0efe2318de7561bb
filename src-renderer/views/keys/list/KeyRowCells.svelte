<script lang="ts">
import type { ComponentProps } from 'svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import PreviewText from '#components/values/PreviewText.svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { TextMatch } from '#contract/keys/search.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatVersion } from '#lib/format.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import { keysMessages } from '../messages.ts';
import { excerptOf } from '../search/query.ts';
import type { Columns } from './list-mode.svelte.ts';
import RowBadges from './RowBadges.svelte';

interface Props {
  model: KeysModel;
  /** The row as it was listed. */
  row: KeyRow;
  name: ComponentProps<typeof KeyName>;
  columns: Columns;
  inValue: TextMatch | null;
  /** Whether this is the first match after the keys with the typed prefix. */
  startsMatches: boolean;
  onmark: () => void;
}

const { model, row, name, columns, inValue, startsMatches, onmark }: Props = $props();
const viewMessages = useMessages(keysMessages);

const { live } = $derived(model.browser);
const item = $derived(live.current(row));
const value = $derived(model.previews.of(item));
const found = $derived(item === row ? inValue : null);
const preview = $derived.by(() => {
  if (value === null || !found?.isMasked) return value?.preview ?? null;
  return { ...value.preview, kind: 'masked' as const, text: '' };
});
const text = $derived(name.shown);
const valueBytes = $derived(item.valueBytes ?? value?.valueBytes);
</script>

<div
  class="cells key-columns"
  class:first={startsMatches}
  class:changed={live.isHighlighted(row.key)}
  class:deleted={live.isDeleted(row)}
  data-testid="key-row"
>
  <span role="gridcell" class="check">
    <Checkbox
      checked={model.browser.isMarked(row)}
      tabindex={-1}
      label={viewMessages('markKey', { key: text })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="key" title={text}>
    <KeyName {...name} />
    <RowBadges {model} {row} />
  </span>
  {#if columns.value}
    <span role="gridcell" class="mono ell dim" class:previous={value !== null && !model.previews.isCurrent(item)} data-testid="key-row-value">
      {#if found !== null && preview !== null && preview.kind !== 'masked'}
        {@const { before, match, after } = excerptOf(found)}
        <span class="excerpt"
          ><span class="ell before"><bdi dir="ltr">{before}</bdi></span><mark>{match}</mark><span
            class="ell">{after}</span
          ></span
        >
      {:else if preview !== null}<PreviewText {preview} />{/if}
    </span>
  {/if}
  {#if columns.size}
    <span role="gridcell" class="num">{valueBytes === undefined ? '' : formatBytes(valueBytes)}</span>
  {/if}
  {#if columns.modRevision}<span role="gridcell" class="num">{formatInteger(item.modRevision)}</span>{/if}
  {#if columns.version}<span role="gridcell" class="num faint">{formatVersion(item.version)}</span>{/if}
</div>

<style>
  .cells {
    display: grid;
    align-items: center;
    height: 100%;
  }
  .cells > * {
    min-width: 0;
  }
  .check {
    display: flex;
  }
  .key {
    display: flex;
    align-items: center;
    gap: 6px;
  }
  .first {
    box-shadow: inset 0 1px var(--line-3);
  }
  .excerpt {
    display: flex;
  }
  .excerpt > * {
    white-space: pre;
  }
  /* The context gives way on both sides, so that the match stays visible. */
  .before {
    direction: rtl;
  }
  mark {
    flex: none;
    border-radius: 2px;
    background: var(--warn-soft);
    color: var(--fg-1);
  }
</style>
