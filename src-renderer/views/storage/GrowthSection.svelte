<script lang="ts">
import SamplePlot from '#components/plots/SamplePlot.svelte';
import { formatRate, rateNow, revisionsPerSecond } from '#components/plots/samples.ts';
import type { ClusterSample, StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { isQuotaVisible } from './growth.ts';
import { storageMessages } from './messages.ts';
import { hasMixedQuotas } from './quota.ts';

const { view }: { view: StorageView } = $props();
const w = useMessages(storageMessages);

const hasFreePages = $derived(view.store !== 'database');
const samples = $derived(view.samples);
const last = $derived(samples[samples.length - 1] ?? null);
const showsQuota = $derived(isQuotaVisible(samples, view.quotaBytes));
const rateNote = $derived(w('rateNote', { rate: formatRate(rateNow(samples)) }));
const sizeLabel = $derived(
  w('memberSize', {
    name: w('growth'),
    size: formatBytes(last?.dbSizeBytes ?? 0),
    inUse: formatBytes(last?.inUseBytes ?? 0),
  }),
);
</script>

<div class="plots">
  <section aria-labelledby="storage-growth" data-testid="storage-growth">
    <div class="section-head">
      <h2 id="storage-growth">{w(hasFreePages ? 'growth' : 'growthDatabase')}</h2>
      {#if hasFreePages}
        <span class="legend">
          <span><i class="first"></i>{w('legendSize')}</span>
          <span><i class="second"></i>{w('legendInUse')}</span>
        </span>
      {/if}
      {#if !showsQuota && view.quotaBytes !== null}
        <span class="note wide far">{w('quotaAbove', { quota: formatBytes(view.quotaBytes) })}</span>
      {/if}
    </div>
    <SamplePlot
      label={sizeLabel}
      {samples}
      series={[
        { name: 'size', figure: (sample) => sample.dbSizeBytes },
        ...(hasFreePages
          ? [{ name: 'inUse', figure: (sample: ClusterSample) => sample.inUseBytes }]
          : []),
      ]}
      limit={showsQuota && view.quotaBytes !== null
        ? { value: view.quotaBytes, label: w(hasMixedQuotas(view) ? 'legendSmallestQuota' : 'legendQuota') }
        : null}
      formatY={formatBytes}
      base={1024}
    />
  </section>
  <section aria-labelledby="storage-rate" data-testid="storage-rate">
    <div class="section-head">
      <h2 id="storage-rate">{w('rate')}</h2>
      <span class="note">{rateNote}</span>
    </div>
    <SamplePlot
      label="{w('rate')}: {rateNote}"
      {samples}
      series={[{ name: 'rate', figure: revisionsPerSecond }]}
      formatY={formatRate}
    />
  </section>
</div>

<style>
  .plots {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 300px), 1fr));
    gap: var(--s-4) var(--s-8);
  }
  .legend {
    display: flex;
    gap: var(--s-3);
    font-size: var(--text-xs);
    color: var(--fg-2);
    white-space: nowrap;
  }
  .legend i {
    display: inline-block;
    width: 12px;
    margin-right: 6px;
    vertical-align: 3px;
    border-top: 2px solid;
  }
  .legend .first {
    border-color: var(--plot-1);
  }
  .legend .second {
    border-color: var(--plot-2);
  }
  .far {
    margin-left: auto;
  }
</style>
