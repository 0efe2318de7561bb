<!-- Compares the selected version of a key with the previous or the pinned one. -->
<script lang="ts">
import { type ClusterAccess, errorText } from '#api/client.ts';
import EmptyState from '#components/EmptyState.svelte';
import DeletedLease from '#components/leases/DeletedLease.svelte';
import Skeleton from '#components/Skeleton.svelte';
import DiffBody from '#components/values/DiffBody.svelte';
import RevealButton from '#components/values/RevealButton.svelte';
import { useIsHidden, useReveal } from '#components/values/reveal.svelte.ts';
import { useMessages } from '#lib/context.ts';
import type { KeyHistory } from './key-history.svelte.ts';
import { keyDetailMessages } from './messages.ts';

interface Props extends ClusterAccess {
  history: KeyHistory;
}

const { history, client, clusterId }: Props = $props();
const w = useMessages(keyDetailMessages);
const { key, entry, comparison } = $derived(history);
const reveal = useReveal(
  () => comparison.kind === 'ready' && `${comparison.from} ${comparison.to}`,
);
const isHidden = useIsHidden();
const isRevealed = $derived(!isHidden() && comparison.kind === 'ready' && comparison.isRevealed);

function setRevealed(isOn: boolean): void {
  reveal.isOn = isOn;
  history.reveal(isOn);
}

const comparedText = $derived.by(() => {
  if (comparison.kind !== 'ready') return '';
  const { from, to } = comparison;
  if (from !== null) return w('compared', { to, from });
  const isFirst = entry?.kind !== 'put' || entry.version.version === 1;
  return isFirst ? w('comparedNothing', { to }) : w('comparedCompacted', { to });
});
</script>

{#if entry?.kind === 'delete'}
  <div class="lease"><DeletedLease {client} {clusterId} deletion={{ key, revision: entry.revision }} /></div>
{/if}
{#if history.isKnownEmpty}
  <EmptyState title={w('historyEmpty')} text={w('historyEmptyText')} testid="history-empty" />
{:else if comparison.kind === 'failed'}
  <EmptyState title={w('diffFailed', { error: errorText(comparison.error) })} />
{:else if comparison.kind === 'ready'}
  <div class="bar-line hstack">
    <span class="dim ell grow" role="status" data-testid="history-compared">
      {comparedText}
    </span>
    {#if !comparison.sides.some((side) => side.isCredential)}
      <span class="t-put">+{comparison.added}</span>
      <span class="t-danger">−{comparison.removed}</span>
    {/if}
    {#if isRevealed || isHidden() || comparison.sides.some((side) => side.isSensitive)}
      <RevealButton {isRevealed} onchange={setRevealed} />
    {/if}
  </div>
  <DiffBody
    diff={comparison}
    label={w('diffLabel')}
    equalText={entry?.kind === 'delete' ? w('emptyBoth') : w('noDifference')}
    testid="history-diff"
  />
{:else if comparison.kind === 'loading'}
  <Skeleton rows={6} columns={['60%']} />
{/if}

<style>
  .lease :global(p) {
    padding: var(--s-1) var(--s-3) var(--s-1) var(--edge);
    border-bottom: 1px solid var(--line-1);
  }
  .bar-line {
    gap: var(--s-3);
    flex: none;
    min-height: 28px;
    padding: 1px var(--s-3) 1px var(--edge);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  .t-put {
    color: var(--put);
  }
</style>
