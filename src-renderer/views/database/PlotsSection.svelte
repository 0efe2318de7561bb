<script lang="ts">
import SamplePlot from '#components/plots/SamplePlot.svelte';
import { formatRate, type Metric } from '#components/plots/samples.ts';
import type { DatabaseSample } from '#contract/database/database.ts';
import { useMessages } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
import { databaseMessages } from './messages.ts';
import { rate, ratesNow } from './rates.ts';

interface Props {
  samples: readonly DatabaseSample[];
  /** The node to plot, or null for the total of all nodes. */
  node: string | null;
}

const { samples, node }: Props = $props();
const w = useMessages(databaseMessages);

interface Row {
  id: string;
  title: string;
  note: string;
  series: { name: string; figure: Metric<DatabaseSample> }[];
  formatY: (value: number) => string;
}

const formatMs = (ms: number) => (ms === 0 ? '0' : formatLatency(ms));
const now = $derived(ratesNow(samples, node));
const noCommits = $derived(now === null ? '' : w('none'));
const line = (of: Parameters<typeof rate>[0], name: string) => ({ name, figure: rate(of, node) });
const rows = $derived<Row[]>([
  {
    id: 'commits',
    title: w('commits'),
    note: now === null ? '' : w('commitsNote', { rate: formatRate(now.commitsPerS) }),
    series: [line('commitsPerS', w('commits'))],
    formatY: formatRate,
  },
  {
    id: 'changes',
    title: w('changes'),
    note: now?.changes == null ? noCommits : w('changesNote', { n: formatRate(now.changes) }),
    series: [line('changes', w('changes'))],
    formatY: formatRate,
  },
  {
    id: 'time',
    title: w('time'),
    note:
      now?.commitMs == null
        ? noCommits
        : w('timeNote', { time: formatMs(now.commitMs), wait: formatMs(now.waitMs ?? 0) }),
    series: [line('commitMs', w('time')), line('waitMs', w('timeWaiting'))],
    formatY: formatMs,
  },
]);
</script>

<div class="plots" data-testid="database-plots">
  {#each rows as { id, title, note, series, formatY } (id)}
    <section class="min-w-0" aria-labelledby="database-{id}">
      <div class="section-head mb-0">
        <h2 id="database-{id}">{title}</h2>
        <span class="note ell" title={note} data-testid="database-{id}-note">{note}</span>
      </div>
      <SamplePlot label="{title}: {note}" {samples} {series} {formatY} height={112} />
    </section>
  {/each}
</div>

<style>
  .plots {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 200px), 1fr));
    gap: var(--s-4) var(--s-6);
    padding: var(--s-4) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
</style>
