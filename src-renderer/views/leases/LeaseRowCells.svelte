<script lang="ts">
import { isLockKey } from '#common/leases/lock-keys.ts';
import Badge from '#components/Badge.svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import KeyName from '#components/KeyName.svelte';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import FolderKeys from './FolderKeys.svelte';
import KeyValue from './KeyValue.svelte';
import type { LeaseColumns } from './lease-columns.ts';
import type { LeaseItem, ShownState } from './lease-item.ts';
import { roleText } from './locks/contender-name.ts';
import type { LockRole } from './locks/locks-model.svelte.ts';
import { locksMessages } from './locks/messages.ts';
import { leasesMessages } from './messages.ts';
import type { PreviewRequests } from './preview-requests.ts';
import StateLabel from './StateLabel.svelte';
import TimeLeft from './TimeLeft.svelte';

interface Props {
  item: LeaseItem;
  columns: LeaseColumns;
  previews: PreviewRequests;
  /** The folder in the heading above the row. */
  folder: string | undefined;
  /** The row has no heading, and must not look like a part of the group above it. */
  followsGroup: boolean;
  /** The words of the search. */
  words: readonly string[];
  role: LockRole | undefined;
  state: ShownState;
  leftMs: number | null;
  marked: boolean;
  onmark: () => void;
}

const {
  item,
  columns,
  previews,
  folder,
  followsGroup,
  words,
  role,
  state,
  leftMs,
  marked,
  onmark,
}: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const l = useMessages(locksMessages);

const { name, isRead } = $derived(item);
const { id, keyCount, firstKey, grantedTtl } = $derived(item.row);
const shownId = $derived(formatLeaseId(id));
/** A search replaces the folder with the key that matches. */
const isFolder = $derived(item.row.folder !== undefined && name.endsWith('/'));
const isGone = $derived(state === 'gone');
/** A key that ends in its lease's ID identifies nothing, so the row adds its value. */
const isNameless = $derived(item.row.hasLockKey === true && isLockKey(typedBytes(name), id));
</script>

<div class="lease-columns list-cells nowrap" class:gone={isGone} class:apart={followsGroup} data-testid="lease-row" data-id={id}>
  <span role="gridcell" class="select flex">
    <Checkbox
      checked={marked}
      disabled={isGone}
      tabindex={-1}
      label={w('select', { id: shownId })}
      onchange={onmark}
    />
  </span>
  <span role="gridcell" class="keys hstack min-w-0" title={name}>
    {#if name === ''}
      <span class="mono faint">{shownId}</span>
      {#if keyCount === 0}<span class="faint">{w('rowNoKeys')}</span>{/if}
    {:else}
      <KeyName shown={name} prefix={folder} marks={wordSpans(name, words, folder?.length ?? 0)} />
      {#if role !== undefined && !isGone}
        <Badge tone={role.position === 0 ? 'ok' : 'plain'} title={roleText(role, l)}>
          {l(role.position > 0 ? 'role_waiter' : `first_${role.lock.kind}`)}
        </Badge>
      {/if}
      {#if keyCount !== null && keyCount > 1}
        {#if isFolder && firstKey !== null}
          <FolderKeys folder={name} {firstKey} count={keyCount} />
        {:else}
          <span class="faint">{w('moreKeys', { n: keyCount - 1 })}</span>
        {/if}
      {/if}
      {#if isNameless && !isGone}<KeyValue {previews} shown={name} />{/if}
    {/if}
  </span>
  <StateLabel {state} isShort={!columns.hasStateText} />
  <TimeLeft {leftMs} {grantedTtl} {state} hasMeter={columns.hasMeter} />
  {#if columns.hasDetails}
    <span role="gridcell" class="num faint">{isRead ? formatTtl(grantedTtl, app.i18n.language) : ''}</span>
    <span role="gridcell" class="mono num faint">{shownId}</span>
  {/if}
</div>

<style>
  .apart {
    box-shadow: inset 0 1px var(--line-2);
  }
  .gone .keys {
    color: var(--fg-3);
    text-decoration: line-through;
  }
</style>
