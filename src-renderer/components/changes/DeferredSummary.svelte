<!-- Requests the summary of a changed key when its row is scrolled into view. -->
<script lang="ts" generics="Item">
import type { CompareSummary, SideName } from '#contract/compare/compare.ts';
import type { RowRequests } from '../values/row-requests.ts';
import ChangeSummary from './ChangeSummary.svelte';

interface Props {
  requests: Pick<RowRequests<Item, CompareSummary>, 'add'>;
  item: Item;
  /** See ChangeSummary. */
  fallback?: string;
  sides?: Record<SideName, string> | undefined;
}

const { requests, item, fallback = '', sides }: Props = $props();

let received = $state.raw<{ from: object; item: Item; summary: CompareSummary } | null>(null);

function requestWhileVisible(element: HTMLElement): () => void {
  const of = { from: requests, item };
  let withdraw: (() => void) | undefined;
  const observer = new IntersectionObserver((entries) => {
    withdraw?.();
    if (entries.at(-1)?.isIntersecting)
      withdraw = of.from.add(of.item, (summary) => (received = { ...of, summary }));
  });
  observer.observe(element);
  return () => {
    observer.disconnect();
    withdraw?.();
  };
}
</script>

{#if received?.from === requests && received.item === item}
  <ChangeSummary summary={received.summary} isChanged {sides} {fallback} />
{:else}
  <span class="faint" {@attach requestWhileVisible}>…</span>
{/if}
