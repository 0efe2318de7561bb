<script lang="ts">
import type { StorageView } from '../../../src-main/contract/storage/view.ts';
import { useApp, useMessages } from '../../lib/context.ts';
import { formatBytes, formatDateTime, formatDuration } from '../../lib/format.ts';
import { forecast } from './forecast.ts';
import { storageToolMessages } from './tool-messages.ts';

const { view }: { view: StorageView } = $props();
const app = useApp();
const w = useMessages(storageToolMessages);
const span = (ms: number) => formatDuration(ms, app.i18n.language);
const seen = $derived(forecast(view.samples, view.quotaBytes));
const isSoon = $derived(seen.kind === 'hits' && seen.inMs < 24 * 3_600_000);
const text = $derived.by(() => {
  switch (seen.kind) {
    case 'noQuota':
      return w('forecastNone');
    case 'tooEarly':
      return w('forecastEarly', { wait: span(Math.ceil(seen.waitMs / 1_000) * 1_000) });
    case 'notGrowing':
      return w('forecastFlat', { span: span(seen.overMs) });
    case 'full':
      return w('forecastFull');
    case 'hits':
      return w('forecastHits', {
        rate: formatBytes(seen.bytesPerHour),
        span: span(seen.overMs),
        time: span(seen.inMs),
        at: formatDateTime(view.atMs + seen.inMs),
      });
  }
});
</script>

<p class="sm" data-testid="storage-forecast" data-kind={seen.kind}>
  <span class="faint">{w('forecast')}</span>
  <span class={isSoon || seen.kind === 'full' ? 't-warn' : 'dim'}>{text}</span>
</p>

<style>
  p {
    margin-top: var(--s-3);
  }
</style>
