<script lang="ts">
import KeyName from '#components/KeyName.svelte';
import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import { type Columns, grow } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { BulkCheck, BulkSample } from '#contract/keys/bulk.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import type { BulkKind } from './bulk-model.svelte.ts';

interface Props {
  check: BulkCheck;
  kind: BulkKind;
  includesLeased: boolean;
  /** The keys get a lease, which deletes them when it expires. */
  getsLease: boolean;
  /** The formatted TTL of that lease, if it is a new one. */
  ttl: string | null;
}

const { check, kind, includesLeased, getsLease, ttl }: Props = $props();
const w = useMessages(keysBulkMessages);

const does = $derived.by(() => {
  const n = check.changes;
  if (kind === 'delete') return w('willDelete', { n });
  if (kind === 'copy') return w('willCopy', { n });
  if (kind === 'move') return w('willMove', { n });
  if (ttl !== null) return w('willExpire', { n, time: ttl });
  return w(getsLease ? 'willAttach' : 'willLease', { n });
});
const leased = $derived(kind === 'copy' ? (check.leased ?? 0) : check.onLease);
const leases = $derived.by(() => {
  const n = formatInteger(leased);
  if (kind === 'delete') return w('leasesDelete', { n });
  if (kind === 'copy') return w(includesLeased ? 'leasesCopy' : 'leasesSkipped', { n });
  return kind === 'move' ? w('leasesMove', { n }) : w('leasesLease', { n });
});
const { sample, outdated = 0 } = $derived(check);
const skipped = $derived(check.occupied + check.same + outdated);
const keys = $derived(sample.map(({ key }) => displayBytes(key)));
const targets = $derived(sample.map(({ key, target }) => displayBytes(target ?? key)));
const others = $derived(check.changes + check.occupied - sample.length);
const hasTargets = $derived(kind === 'copy' || kind === 'move');
const columns: Columns<BulkSample> = $derived([
  { label: w('colKey'), width: grow(0), cell: source },
  hasTargets && { label: w('toOne'), kind: 'inline', width: grow(0), cell: target },
]);
</script>

{#snippet name(names: readonly string[], index: number)}
  {@const shown = names[index] ?? ''}
  <!-- Two keys do not fit on one line, and a cut could hide how they differ. -->
  <div class="name" title={shown}><KeyName {shown} wrap={hasTargets} /></div>
{/snippet}

{#snippet source(_: BulkSample, index: number)}{@render name(keys, index)}{/snippet}

{#snippet target({ exists }: BulkSample, index: number)}
  {@render name(targets, index)}
  {#if exists}<span class="xs t-warn">{w('exists')}</span>{/if}
{/snippet}

{#if check.changes === 0 && skipped === 0 && leased === 0}
  <p data-testid="bulk-nothing">{w('nothing')}</p>
{:else}
  <dl class="kv" data-testid="bulk-figures">
    <dt>{w('rowDoes')}</dt>
    <dd class="med" data-testid="bulk-does">
      {does}
      {#if check.replaces > 0}<span class="t-warn">{w('replaces', { n: check.replaces })}</span>{/if}
    </dd>
    {#if skipped > 0}
      <dt>{w('rowLeft')}</dt>
      <dd data-testid="bulk-left">
        {#if check.occupied > 0}<p>{w('occupied', { n: check.occupied })}</p>{/if}
        {#if check.same > 0}<p>{w('same', { n: check.same })}</p>{/if}
        {#if outdated > 0}<p>{w('outdated', { n: outdated })}</p>{/if}
      </dd>
    {/if}
    {#if leased > 0}
      <dt>{w('rowLeases')}</dt>
      <dd class:t-warn={kind === 'copy'} data-testid="bulk-leases">{leases}</dd>
    {/if}
    <dt>{w('rowUndo')}</dt>
    <dd>{w(getsLease ? 'undoUntilExpiry' : 'undoText')}</dd>
  </dl>
  {#if sample.length > 0}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (the keyboard must be able to scroll it) -->
    <section class="sample" class:short={hasTargets} tabindex="0" aria-label={w('sample')} data-testid="bulk-sample">
      <Table label={w('sample')} {columns} rows={sample} head={hasTargets ? 'sticky' : 'none'} flush />
      {#if others > 0}<p class="sm faint">{w('rest', { n: formatInteger(others) })}</p>{/if}
    </section>
  {/if}
{/if}

<style>
  /* Half a row shows that the list continues. */
  .sample {
    max-height: calc(10.5 * var(--h-row));
    padding: 0 var(--s-3);
    border: 1px solid var(--line-1);
    border-radius: var(--r-1);
    overflow-y: auto;
  }
  .name {
    min-width: 0;
    padding-block: var(--s-1);
  }
  .short {
    max-height: calc(5.5 * var(--h-row));
  }
  .sample p {
    line-height: var(--h-row);
  }
</style>
