<script lang="ts">
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { historyMessages } from './messages.ts';
import type { HistoryQuery } from './query.ts';

interface Props {
  cluster: ClusterSummary;
  query: HistoryQuery;
  onchoose: (change: Partial<HistoryQuery>) => void;
}

const { cluster, query, onchoose }: Props = $props();
const w = useMessages(historyMessages);

/** The typed prefix, which is discarded when the applied one changes. */
const prefix = useKeptState('prefix', { applied: '', typed: '' });
$effect.pre(() => {
  if (prefix.applied === query.prefix) return;
  prefix.applied = query.prefix;
  prefix.typed = query.prefix;
});

const kinds = $derived(
  (['all', 'deletions', 'own'] as const)
    .filter((only) => only !== 'own' || can(cluster, 'write'))
    .map((value) => ({ value, label: w(`only_${value}`) })),
);
const periods = $derived.by(() => {
  const options = [{ value: '', label: w('sinceOldest') }];
  for (const value of ['10m', '1h', 'visit'] as const) {
    if (can(cluster, 'live') || value === query.since)
      options.push({ value, label: w(`since_${value}`) });
  }
  if (/^\d+$/.test(query.since)) {
    options.push({
      value: query.since,
      label: w('sinceRevision', { revision: Number(query.since) }),
    });
  }
  return options;
});

function choose(change: Partial<HistoryQuery>): void {
  onchoose(
    prefix.typed === query.prefix ? change : { ...change, prefix: prefix.typed, isKey: false },
  );
}

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Enter' && !event.isComposing) choose({});
}
</script>

<div class="bar">
  <div class="grow">
    <TextField bind:value={prefix.typed} label={w('prefix')} hideLabel mono icon="search" placeholder={w('prefixHint')} testid="history-prefix" {onkeydown} />
  </div>
  <Segments value={query.only} label={w('only')} options={kinds} testid="history-only" onchange={(only) => choose({ only })} />
  {#if periods.length > 1}
    <Select value={query.since} label={w('period')} hideLabel options={periods} width="170px" testid="history-since" onchange={(since) => choose({ since })} />
  {/if}
</div>

<style>
  .bar {
    flex-wrap: wrap;
    height: auto;
    min-height: var(--h-bar);
    padding-block: var(--s-1);
  }
  .grow {
    min-width: 120px;
    max-width: 480px;
  }
</style>
