<script lang="ts">
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import ColumnHead from '#components/lists/ColumnHead.svelte';
import VirtualList from '#components/lists/VirtualList.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import { type EndedLease, MAX_ENDED_LEASES } from '#contract/leases/ended.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import FolderKeys from '../FolderKeys.svelte';
import KeyValue from '../KeyValue.svelte';
import type { LeasesModel } from '../leases-model.svelte.ts';
import { leasesMessages } from '../messages.ts';

const { model, hasHistory }: { model: LeasesModel; hasHistory: boolean } = $props();
const app = useApp();
const w = useMessages(leasesMessages);

let list: VirtualList | undefined = $state();
/** The rows that were shown when the pointer entered the list. They keep their places until it leaves. */
let held = $state.raw<readonly EndedLease[] | null>(null);

const { table, ended, previews } = $derived(model);
const rows = $derived(held ?? ended.search(table.words));
const selected = $derived(rows.findIndex(({ id }) => id === table.openId));

$effect(() => {
  void table.words;
  held = null;
});

export function focus(): void {
  list?.focus();
}

function open(index: number): void {
  const id = rows[index]?.id;
  if (id !== undefined) model.open(id);
}

function onkey(event: KeyboardEvent): void {
  if (event.key !== 'Escape' || table.openId === null) return;
  event.preventDefault();
  model.close();
}
</script>

{#if ended.leases === null && ended.call.error !== null}
  <ReadFailure title={w('failedTitle')} text={ended.call.errorText} onretry={() => void ended.refresh(true)} />
{:else if ended.leases === null}
  <Skeleton rows={4} columns={['30%', '60px', '25%']} label={w('statusLoading')} />
{:else if rows.length === 0}
  <EmptyState
    title={w(ended.leases.length + table.unlistedEnded === 0 ? 'endedNone' : 'noMatchTitle')}
    text={w('endedAbout', { max: MAX_ENDED_LEASES })}
    testid="ended-none"
  >
    <Button
      onclick={() => {
        table.query = '';
        table.filter = 'all';
      }}>{w('clearSearch')}</Button>
  </EmptyState>
{:else}
  <div
    class="ended flex-column fill-height"
    style:--cause-width={rows.some(({ cause }) => cause === 'ended') ? '112px' : '64px'}
    role="presentation"
    onpointermove={() => (held ??= rows)}
    onpointerleave={() => (held = null)}
  >
    <VirtualList
      bind:this={list}
      count={rows.length}
      label={w('endedLabel')}
      active={selected}
      {selected}
      keyOf={(index) => rows[index]?.id ?? index}
      testid="ended-list"
      onactive={open}
      onopen={open}
      {onkey}
    >
      {#snippet heads()}
        <div class="columns heads list-cells list-heads" role="row">
          <ColumnHead label={w('colKey')} />
          <ColumnHead label={w('colState')} />
          <ColumnHead label={w('colLastSeen')} numeric />
        </div>
      {/snippet}
      {#snippet row(index)}
        {@const lease = rows[index]}
        {#if lease}
          {@const [first] = lease.keys}
          <div class="columns list-cells" data-testid="ended-row" data-id={lease.id}>
            <span role="gridcell" class="hstack min-w-0">
              {#if first === undefined}
                <span class="mono faint">{formatLeaseId(lease.id)}</span>
              {:else if lease.folder !== undefined && table.words.length === 0}
                <KeyName shown={displayBytes(lease.folder)} />
                <FolderKeys folder={displayBytes(lease.folder)} firstKey={first.key} count={lease.keyCount} />
              {:else}
                {@const shown = displayBytes(first.key)}
                <KeyName {shown} marks={wordSpans(shown, table.words, 0)} />
                {#if first.leftEarlier}
                  <span class="note hstack dim gap-1" title={w(`leftWhy_${first.leftEarlier}`)}>
                    <Icon name="info" size={12} />{w(`left_${first.leftEarlier}`)}
                  </span>
                {/if}
                {#if lease.keyCount > 1}<span class="faint">{w('moreKeys', { n: lease.keyCount - 1 })}</span>{/if}
                <KeyValue {previews} {shown} revision={first.revision} />
              {/if}
            </span>
            <span
              role="gridcell"
              class={['ell', lease.cause === 'expired' ? 't-warn' : 'faint']}
              title={w(`causeWhy_${lease.cause}`)}
            >{w(`cause_${lease.cause}`)}</span>
            <span role="gridcell" class="num faint">{formatWhen(lease.lastSeenAtMs ?? lease.goneAtMs, app.nowMs)}</span>
          </div>
        {/if}
      {/snippet}
    </VirtualList>
  </div>
{/if}
{#if ended.leases !== null && (hasHistory || table.unlistedEnded > 0)}
  <p class="sm dim mt-auto border-top inset-2" data-testid="ended-limit">
    {#if table.unlistedEnded > 0}{w('endedUnlisted', { n: table.unlistedEnded, max: MAX_ENDED_LEASES })}{/if}
    {#if hasHistory}
      {w('endedEarlier')}
      <button
        type="button"
        class="link"
        data-testid="ended-deletions"
        onclick={() => app.navigate('history', { only: 'deletions' })}
      >{w('showDeletions')}</button>
    {/if}
  </p>
{/if}

<style>
  .ended {
    container: ended / inline-size;
  }
  .columns {
    grid-template-columns: minmax(0, 1fr) var(--cause-width) 76px;
    white-space: nowrap;
  }
  /* A narrow list shows only the icon, because the key needs the space. Screen readers still read the text. */
  @container ended (max-width: 640px) {
    .note {
      gap: 0;
      font-size: 0;
    }
  }
</style>
