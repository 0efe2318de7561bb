<script lang="ts">
import type { ClusterSample } from '../../../src-main/contract/storage/view.ts';
import SamplePlot from '../../components/SamplePlot.svelte';
import { formatRate, type Metric, rateNow, revisionsPerSecond } from '../../components/samples.ts';
import { useMessages } from '../../lib/context.ts';
import { formatBytes, formatLatency } from '../../lib/format.ts';
import { overviewMessages } from './messages.ts';

interface Props {
  samples: readonly ClusterSample[];
  /** The nodes share one SQL database, so they all report its size. */
  isOnDatabase: boolean;
  /** Lays the plots out side by side at full width, for a single-member cluster. */
  isAcross?: boolean;
}

const { samples, isOnDatabase, isAcross = false }: Props = $props();
const w = useMessages(overviewMessages);

interface Row {
  id: string;
  title: string;
  note: string;
  figure: Metric;
  formatY: (value: number) => string;
  base: 1000 | 1024;
}

const last = $derived(samples.at(-1));
/** Null for the first sample, whose latency would include connection setup. */
const newestLatencyMs = $derived(last?.latencyMs ?? null);
const rows = $derived<Row[]>([
  {
    id: 'writes',
    title: w('writes'),
    note: w('writesNote', { rate: formatRate(rateNow(samples)) }),
    figure: revisionsPerSecond,
    formatY: formatRate,
    base: 1000,
  },
  {
    id: 'latency',
    title: w('latency'),
    note:
      newestLatencyMs === null
        ? ''
        : isAcross
          ? formatLatency(newestLatencyMs)
          : w(isOnDatabase ? 'dbLatencyNote' : 'latencyNote', {
              time: formatLatency(newestLatencyMs),
            }),
    figure: ({ latencyMs }) => latencyMs,
    formatY: (ms) => (ms === 0 ? '0' : formatLatency(ms)),
    base: 1000,
  },
  {
    id: 'size',
    title: w('size'),
    note: isAcross
      ? formatBytes(last?.dbSizeBytes ?? 0)
      : w(isOnDatabase ? 'dbSizeNote' : 'sizeNote', {
          size: formatBytes(last?.dbSizeBytes ?? 0),
        }),
    figure: ({ dbSizeBytes }) => dbSizeBytes,
    formatY: formatBytes,
    base: 1024,
  },
]);
</script>

<aside class:across={isAcross} aria-label={w('activity')} data-testid="activity">
  {#each rows as { id, title, note, figure, formatY, base }, i (id)}
    <section aria-labelledby="activity-{id}">
      <div class="section-head">
        <h2 id="activity-{id}">{title}</h2>
        <span class="note">{note}</span>
      </div>
      <SamplePlot
        label={note === '' ? title : `${title}: ${note}`}
        {samples}
        series={[{ name: id, figure }]}
        {formatY}
        {base}
        height={96}
        tellsSince={i === 0}
      />
    </section>
  {/each}
</aside>

<style>
  aside {
    min-width: 0;
    min-height: 0;
    overflow: hidden;
    padding: var(--s-3) var(--gutter) 0;
    border-left: 1px solid var(--line-1);
    container: activity / size;
  }
  .across {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(220px, 1fr));
    flex: none;
    column-gap: var(--s-8);
    border-bottom: 1px solid var(--line-1);
    border-left: 0;
    container: none;
  }
  section {
    min-width: 0;
    padding-bottom: var(--s-4);
  }
  .section-head {
    margin-bottom: 0;
  }
  /* Hides content that does not fit completely. */
  @container activity (max-height: 470px) {
    section:nth-child(3) {
      display: none;
    }
  }
  @container activity (max-height: 312px) {
    section:nth-child(2) {
      display: none;
    }
  }
</style>
