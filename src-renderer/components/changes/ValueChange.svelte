<!-- Summarises the change between two values that the renderer holds. Mount it only for visible rows. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { packingOf } from '#common/values/packing.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import { isTooLarge, MAX_CHEAP_SUMMARY_BYTES } from '#common/values/summary-sizes.ts';
import type { ValueSummary } from '#contract/history/history.ts';
import { decoderOf } from '../values/decoder-client.svelte.ts';
import ChangeSummary from './ChangeSummary.svelte';

interface Props extends ClusterAccess {
  key: Uint8Array;
  before: Uint8Array;
  after: Uint8Array;
}

const { client, clusterId, key, before, after }: Props = $props();

const decoder = $derived(decoderOf(client, clusterId));
const change = $derived({ key, before, after });
/** Longer values go to the main process, because every row of a busy list can change in one frame. */
const isLocal = $derived(
  isTooLarge(change) ||
    [before, after].every(
      (value) =>
        value.length <= MAX_CHEAP_SUMMARY_BYTES &&
        packingOf(value) === null &&
        !decoder.needs(key, value),
    ),
);
let received = $state.raw<{ of: object; summary: ValueSummary } | null>(null);
const summary = $derived.by(() => {
  if (isLocal) return plainSummaryOf(key, change);
  return received?.of === change ? received.summary : null;
});

$effect(() => {
  if (isLocal) return;
  void decoder.settings;
  const of = change;
  return decoder.summarize(of, (summary) => (received = { of, summary }));
});
</script>

{#if summary === null}
  <span class="faint">…</span>
{:else}
  <ChangeSummary {summary} isChanged />
{/if}
