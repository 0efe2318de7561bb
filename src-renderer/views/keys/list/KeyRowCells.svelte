<script lang="ts">
import type { ComponentProps } from 'svelte';
import Checkbox from '#components/Checkbox.svelte';
import Icon from '#components/Icon.svelte';
import TruncatedKey from '#components/TruncatedKey.svelte';
import PreviewText from '#components/values/PreviewText.svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyPreview, TextMatch } from '#contract/keys/search.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes, formatInteger, formatVersion } from '#lib/format.ts';
import { keysMessages } from '../messages.ts';
import { excerptOf } from '../search/query.ts';
import type { Columns } from './list-mode.svelte.ts';
import { keysListMessages } from './messages.ts';

interface Props {
  item: KeyRow;
  name: ComponentProps<typeof TruncatedKey>;
  columns: Columns;
  /** Null until the value has been read. */
  value: KeyPreview | null;
  inValue: TextMatch | null;
  /** Whether this is the first match after the keys with the typed prefix. */
  startsMatches: boolean;
  marked: boolean;
  edited: boolean;
  starred: boolean;
  onmark: () => void;
}

const {
  item,
  name,
  columns,
  value,
  inValue,
  startsMatches,
  marked,
  edited,
  starred,
  onmark,
}: Props = $props();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keysListMessages);

const text = $derived(name.shown);
const valueBytes = $derived(item.valueBytes ?? value?.valueBytes);
</script>

<div class="cells key-columns" class:first={startsMatches} data-testid="key-row">
  <span role="gridcell" class="check">
    <Checkbox
      checked={marked}
      tabindex={-1}
      label={viewMessages('markKey', { key: text })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="key" title={text}>
    <TruncatedKey {...name} />
    {#if starred}<span class="icon t-warn"><Icon name="star" size={13} label={w('starred')} /></span>{/if}
    {#if item.lease !== null}
      <span class="icon faint" title={viewMessages('onLease', { lease: item.lease })}>
        <Icon name="clock" size={13} label={viewMessages('onLease', { lease: item.lease })} />
      </span>
    {/if}
    {#if edited}<span class="xs t-accent nowrap">{viewMessages('edited')}</span>{/if}
  </span>
  {#if columns.value}
    <span role="gridcell" class="mono ell dim" data-testid="key-row-value">
      {#if inValue !== null}
        {@const { before, match, after } = excerptOf(inValue)}
        <span class="excerpt"
          ><span class="ell before"><bdi dir="ltr">{before}</bdi></span><mark>{match}</mark><span
            class="ell">{after}</span
          ></span
        >
      {:else if value !== null}<PreviewText preview={value.preview} />{/if}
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
  .icon {
    display: inline-flex;
    flex: none;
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
