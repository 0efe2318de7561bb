<script lang="ts">
import type { KeyRow } from '../../../../src-main/contract/keys/rows.ts';
import Checkbox from '../../../components/Checkbox.svelte';
import Icon from '../../../components/Icon.svelte';
import TruncatedKey from '../../../components/TruncatedKey.svelte';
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

const text = $derived(displayBytes(item.key));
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
    <TruncatedKey shown={text} {prefix} />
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
  .lease {
    display: inline-flex;
    flex: none;
    color: var(--fg-3);
  }
</style>
