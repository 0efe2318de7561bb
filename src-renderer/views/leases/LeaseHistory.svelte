<script lang="ts">
import Plot from '#components/plots/Plot.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDuration, formatTtl } from '#lib/format.ts';
import { describeEnd } from './ended/end-text.ts';
import type { LeaseDetail } from './lease-detail.svelte.ts';
import type { ShownState } from './lease-item.ts';
import { leasesMessages } from './messages.ts';
import { timeLeftPoints } from './time-left.ts';

interface Props {
  history: LeaseDetail['history'];
  ended: LeaseDetail['ended'];
  state: ShownState;
  grantedTtl: number;
}

/** Describes the renewals of a lease, and plots its time left. */
const { history, ended, state, grantedTtl }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);

const MIN_WINDOW_MS = 30_000;
/** Readings are a second apart, so a shorter interval than this cannot be measured. */
const MIN_INTERVAL_MS = 2_000;
/** The states in which the lease is not expected to be renewed. */
const FALLING: readonly ShownState[] = ['stopped', 'late', 'timer', 'neverRenewed', 'unobserved'];

const duration = (ms: number) =>
  formatDuration(Math.max(1, Math.round(ms / 1_000)) * 1_000, app.i18n.language);
const sentence = $derived.by(() => {
  if (state === 'gone' && ended !== null) return describeEnd(ended, w, app.nowMs);
  if (state === 'frozen' || state === 'overdue' || state === 'keptAlive')
    return w(`about_${state}`);
  if (state === 'gone' || state === 'paused' || state === 'halted') return w(`about_${state}`);
  if (state === 'timer') return w('stateWhy_timer');
  if (history === null) return '';
  const { renewedAgoMs, intervalMs, observedMs } = history;
  if (renewedAgoMs === null) {
    return w(state === 'neverRenewed' || state === 'late' ? 'renewedNever' : 'renewedUnknown', {
      time: duration(observedMs),
    });
  }
  const ago = duration(renewedAgoMs);
  if (intervalMs === null) return w('renewedLast', { ago });
  if (intervalMs < MIN_INTERVAL_MS && state === 'renewing') return w('renewedOften');
  const every = duration(intervalMs);
  return w(state === 'renewing' ? 'renewedEvery' : 'renewedFormerly', { every, ago });
});

const points = $derived(
  history === null ? [] : timeLeftPoints(history.spans, history.atMs, grantedTtl),
);
const last = $derived(points.at(-1) ?? { x: 0, y: null });
const forecast = $derived.by(() => {
  if (last.y === null || !FALLING.includes(state)) return null;
  return {
    x: last.x + last.y * 1_000,
    y: 0,
    tone: state === 'stopped' ? 'warn' : 'plain',
  } as const;
});
</script>

<p class="sm dim" data-testid="lease-renewal">{sentence}</p>
{#if state !== 'frozen' && (history !== null || state !== 'gone')}
  <Plot
    label={w('plotLabel')}
    series={[{ name: w('colLeft'), points }]}
    formatY={(seconds) => formatTtl(Math.round(seconds), app.i18n.language)}
    top={grantedTtl}
    fromX={Math.min(points[0]?.x ?? 0, last.x - MIN_WINDOW_MS)}
    toX={last.x}
    nowX={state === 'halted' || state === 'gone' ? null : last.x}
    timeLabels="ago"
    {forecast}
    height={96}
    testid="lease-plot"
  />
{/if}

<style>
  /* The sentence changes every second, and must not move the buttons below it. */
  p {
    min-height: calc(2 * var(--lh-sm));
    margin-bottom: var(--s-1);
  }
</style>
