<script lang="ts">
import Icon from '#components/Icon.svelte';
import { keysBulkMessages } from '#components/operations/bulk-messages.ts';
import TruncatedKey from '#components/TruncatedKey.svelte';
import type { BulkCheck } from '#contract/keys/bulk.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import type { BulkKind } from './bulk-model.svelte.ts';

interface Props {
  check: BulkCheck;
  kind: BulkKind;
  skipsLeased: boolean;
}

const { check, kind, skipsLeased }: Props = $props();
const w = useMessages(keysBulkMessages);

const does = $derived.by(() => {
  const n = check.changes;
  if (kind === 'delete') return w('willDelete', { n });
  if (kind === 'copy') return w('willCopy', { n });
  return kind === 'move' ? w('willMove', { n }) : w('willLease', { n });
});
const leased = $derived(kind === 'copy' && !skipsLeased ? (check.permanent ?? 0) : check.onLease);
const leases = $derived.by(() => {
  const n = formatInteger(leased);
  if (skipsLeased) return w('leasesSkipped', { n });
  if (kind === 'delete') return w('leasesDelete', { n });
  if (kind === 'copy') return w('leasesCopy', { n });
  return kind === 'move' ? w('leasesMove', { n }) : w('leasesLease', { n });
});
/** A few keys are enough to identify the scope. More would push the buttons off screen. */
const SHOWN = 5;
const sample = $derived(check.sample.slice(0, SHOWN));
const keys = $derived(sample.map(({ key }) => displayBytes(key)));
const targets = $derived(sample.map(({ key, target }) => displayBytes(target ?? key)));
const others = $derived(check.changes + check.occupied - sample.length);
</script>

{#if check.changes === 0 && check.occupied === 0 && check.same === 0 && leased === 0}
  <p data-testid="bulk-nothing">{w('nothing')}</p>
{:else}
  <dl class="kv" data-testid="bulk-figures">
    <dt>{w('rowDoes')}</dt>
    <dd class="med" data-testid="bulk-does">
      {does}
      {#if check.replaces > 0}<span class="t-warn">{w('replaces', { n: check.replaces })}</span>{/if}
    </dd>
    {#if check.occupied + check.same > 0}
      <dt>{w('rowLeft')}</dt>
      <dd data-testid="bulk-left">
        {#if check.occupied > 0}<p>{w('occupied', { n: check.occupied })}</p>{/if}
        {#if check.same > 0}<p>{w('same', { n: check.same })}</p>{/if}
      </dd>
    {/if}
    {#if leased > 0 || check.detached}
      <dt>{w('rowLeases')}</dt>
      <dd class:t-warn={check.permanent || check.detached} data-testid="bulk-leases">
        {#if leased > 0}<p>{leases}</p>{/if}
        {#if check.detached}<p>{w('detached', { n: check.detached })}</p>{/if}
      </dd>
    {/if}
    <dt>{w('rowUndo')}</dt>
    <dd>{w('undoText')}</dd>
  </dl>
  {#if sample.length > 0}
    <ul class="sample" aria-label={w('sample')} data-testid="bulk-sample">
      {#each sample as one, index (index)}
        {@const text = displayBytes(one.key)}
        <li class="mono sm" class:two={one.target !== null}>
          <span title={text}><TruncatedKey shown={text} above={keys[index - 1]} below={keys[index + 1]} /></span>
          {#if one.target !== null}
            {@const target = displayBytes(one.target)}
            <Icon name="right" size={12} label={w('becomes')} />
            <span title={target}><TruncatedKey shown={target} above={targets[index - 1]} below={targets[index + 1]} /></span>
            <span class="xs t-warn">{one.exists ? w('exists') : ''}</span>
          {/if}
        </li>
      {/each}
      {#if others > 0}<li class="sm faint">{w('rest', { n: formatInteger(others) })}</li>{/if}
    </ul>
  {/if}
{/if}

<style>
  .sample {
    display: grid;
    gap: 2px;
    margin: 0;
    padding: var(--s-2) var(--s-3);
    border: 1px solid var(--line-1);
    border-radius: var(--r-1);
    list-style: none;
  }
  .sample li {
    min-width: 0;
    line-height: 20px;
  }
  .sample li.two {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 12px minmax(0, 1fr) 56px;
    align-items: center;
    column-gap: var(--s-2);
  }
</style>
