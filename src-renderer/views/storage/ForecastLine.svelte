<script lang="ts">
import { forecast } from '#contract/storage/forecast.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDateTime, formatDuration } from '#lib/format.ts';
import { forecastLimitBytes } from './quota.ts';
import { storageToolMessages } from './tool-messages.ts';

const { view }: { view: StorageView } = $props();
const app = useApp();
const w = useMessages(storageToolMessages);
const span = (ms: number) => formatDuration(ms, app.i18n.language);
const result = $derived(forecast(view.samples, forecastLimitBytes(view)));
const isSoon = $derived(result.kind === 'hits' && result.inMs < 24 * 3_600_000);
const text = $derived.by(() => {
  switch (result.kind) {
    case 'noQuota':
      return w('forecastNone');
    case 'tooEarly':
      return w('forecastEarly', { wait: span(Math.ceil(result.waitMs / 1_000) * 1_000) });
    case 'notGrowing':
      return w('forecastFlat', { span: span(result.overMs) });
    case 'full':
      return w('forecastFull');
    case 'hits':
      return w('forecastHits', {
        rate: formatBytes(result.bytesPerHour),
        span: span(result.overMs),
        time: span(result.inMs),
        at: formatDateTime(view.atMs + result.inMs),
      });
  }
});
</script>

<p class="sm" data-testid="storage-forecast" data-kind={result.kind}>
  <span class="faint">{w('forecast')}</span>
  <span class={isSoon || result.kind === 'full' ? 't-warn' : 'dim'}>{text}</span>
</p>

<style>
  p {
    margin-top: var(--s-3);
  }
</style>
