<script lang="ts">
import type { KeyRow } from '../../../../src-main/contract/keys/rows.ts';
import Checkbox from '../../../components/Checkbox.svelte';
import ExactText from '../../../components/ExactText.svelte';
import Icon from '../../../components/Icon.svelte';
import { displayBytes } from '../../../lib/bytes.ts';
import { useMessages } from '../../../lib/context.ts';
import { formatBytes, formatInteger } from '../../../lib/format.ts';
import { keysMessages } from '../messages.ts';

interface Props {
  item: KeyRow;
  /** The listed prefix in display form. It is dimmed at the start of each key. */
  prefix: string;
  marked: boolean;
  edited: boolean;
  withSize: boolean;
  onmark: () => void;
}

const { item, prefix, marked, edited, withSize, onmark }: Props = $props();
const viewMessages = useMessages(keysMessages);

/** Long keys usually differ at the end, so this many characters stay visible when a key is truncated. */
const TAIL_CHARS = 12;
const LONG_CHARS = 28;

const text = $derived(displayBytes(item.key));
const head = $derived(text.startsWith(prefix) && text.length > prefix.length ? prefix : '');
const cut = $derived.by(() => {
  if (text.length <= LONG_CHARS) return text.length;
  const at = Math.max(head.length, text.length - TAIL_CHARS);
  // Do not split a surrogate pair.
  return /[\uDC00-\uDFFF]/.test(text.charAt(at)) ? at - 1 : at;
});
</script>

<div class="cells key-columns" class:sized={withSize} data-testid="key-row">
  <span role="gridcell" class="check">
    <Checkbox
      checked={marked}
      tabindex={-1}
      label={viewMessages('markKey', { key: text })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="key" title={text}>
    <span class="mono name"
      ><span class="ell"><span class="faint"><ExactText shown={text} to={head.length} /></span><ExactText
          shown={text}
          from={head.length}
          to={cut}
        /></span
      ><span class="tail"><ExactText shown={text} from={cut} /></span></span
    >
    {#if item.lease !== null}
      <span class="lease" title={viewMessages('onLease', { lease: item.lease })}>
        <Icon name="clock" size={13} label={viewMessages('onLease', { lease: item.lease })} />
      </span>
    {/if}
    {#if edited}<span class="xs t-accent nowrap">{viewMessages('edited')}</span>{/if}
  </span>
  <span role="gridcell" class="num">{formatInteger(item.modRevision)}</span>
  <span role="gridcell" class="num faint">{formatInteger(item.version)}</span>
  {#if withSize}
    <span role="gridcell" class="num faint">
      {item.valueBytes === null ? '' : formatBytes(item.valueBytes)}
    </span>
  {/if}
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
  .name {
    display: flex;
    min-width: 0;
    white-space: pre;
  }
  .tail {
    flex: none;
  }
  .lease {
    display: inline-flex;
    flex: none;
    color: var(--fg-3);
  }
</style>
