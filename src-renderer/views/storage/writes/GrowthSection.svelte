<!-- Names the keys and prefixes that receive the bytes, from the last sample of the writes. -->
<script lang="ts">
import IconButton from '#components/controls/IconButton.svelte';
import KeyName from '#components/KeyName.svelte';
import { formatRate } from '#components/plots/samples.ts';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import { isStale, type PastTarget, type WriteTarget } from '#contract/storage/writes.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDuration, joinSentences } from '#lib/format.ts';
import { writeMessages } from './messages.ts';
import type { WriteModel } from './write-model.svelte.ts';

const { model, disabledReason }: { model: WriteModel; disabledReason: string } = $props();
const app = useApp();
const w = useMessages(writeMessages);

/** Ages are shown in these steps. */
const AGE_STEP_MS = 10_000;

/** Only a row from an earlier sample has a time. */
type Named = Omit<PastTarget, 'share'> & { atMs?: number };
type Row = WriteTarget & Named;

const { sample } = $derived(model);
const rows = $derived<Row[]>([
  ...(sample?.earlier ? [sample.earlier] : []),
  ...(sample?.targets ?? []),
]);
const past = $derived(sample?.beforeAlarm ?? []);
const isOutdated = $derived(sample !== null && isStale(sample, app.nowMs));
const note = $derived.by(() => {
  if (sample === null) return model.isRunning ? w('watching') : '';
  const age = ageOf(sample.atMs);
  if (isOutdated) return w('stale', { age });
  if (model.isRunning) return w('watching');
  const period = formatDuration(sample.periodMs, app.i18n.language);
  return app.nowMs - sample.atMs < AGE_STEP_MS
    ? w('sampled', { period })
    : w('sampledAgo', { period, age });
});
const gaps = $derived(joinSentences(...(sample?.gaps ?? []).map((gap) => w(gap))));

const nameColumns = $derived<Columns<Named>>([
  { label: w('target'), kind: 'inline', width: grow(0), cell: targetCell },
  {
    label: w('pattern'),
    hint: w('patternHint'),
    class: 'dim',
    hideBelow: 560,
    value: ({ keys, createdShare }) => w(createdShare > 0.5 ? 'created' : 'rewritten', { n: keys }),
  },
]);
const pastColumns = $derived<Columns<PastTarget>>([
  ...nameColumns,
  numeric(w('share'), ({ share }) => `${Math.round(100 * share)}%`, {
    class: 'med',
    sorted: 'descending',
  }),
]);
const columns = $derived<Columns<Row>>([
  ...nameColumns,
  numeric(w('writeRate'), (row) => formatRate(row.writesPerSecond), { class: 'dim' }),
  numeric(w('byteRate'), (row) => formatBytes(row.bytesPerSecond), {
    hint: w('byteRateHint'),
    class: ({ atMs }) => (atMs === undefined ? 'med' : 'dim'),
    sorted: 'descending',
  }),
]);

function ageOf(atMs: number): string {
  const steps = Math.max(1, Math.floor((app.nowMs - atMs) / AGE_STEP_MS));
  return formatDuration(steps * AGE_STEP_MS, app.i18n.language);
}

function open({ key, kind, topKey }: Named): void {
  if (kind === 'prefix') app.navigate('keys', { prefix: displayBytes(key) });
  else app.navigate('keys', { key: displayBytes(topKey) });
}

const rowAttributes = ({ key }: Named) => ({
  'data-testid': 'growth-row',
  'data-key': displayBytes(key),
});
</script>

{#snippet targetCell(row: Named)}
  {@const name = displayBytes(row.key)}
  {#if row.kind === 'rest' && name !== ''}<span class="dim nowrap">{w('restIn')}</span>{/if}
  <button type="button" class="link" title={row.kind === 'rest' ? w('restTitle', { key: displayBytes(row.topKey) }) : name} onclick={() => open(row)}>
    {#if name === ''}{w('rest')}{:else}<KeyName shown={row.kind === 'key' || name.endsWith('/') ? name : `${name}*`} />{/if}
  </button>
  {#if row.atMs !== undefined}<span class="t-warn nowrap" title={w('earlierTitle')}>{w('earlier', { age: ageOf(row.atMs) })}</span>{/if}
{/snippet}

<section class:empty={rows.length + past.length === 0} aria-labelledby="storage-growth-title" data-testid="storage-writes">
  <div class="section-head">
    <h2 id="storage-growth-title">{w('title')}</h2>
    <span class="note ell" data-testid="growth-note"><span class:t-warn={isOutdated}>{note}</span></span>
    <span class="acts">
      <IconButton
        size="sm"
        icon="refresh"
        label={disabledReason || w('again')}
        disabled={disabledReason !== '' || model.isRunning}
        testid="growth-again"
        onclick={() => model.start()}
      />
    </span>
  </div>
  {#if model.errorText !== ''}<p class="sm t-danger" data-testid="growth-error">{w('failed', { error: model.errorText })}</p>{/if}
  {#if gaps !== ''}<p class="sm t-warn" data-testid="growth-gaps">{gaps}</p>{/if}
  {#if past.length > 0}
    <p class="sm dim">{w('beforeAlarm')}</p>
    <Table label={w('title')} columns={pastColumns} rows={past} {rowAttributes} />
  {:else}
    {#if sample?.beforeAlarm === null}<p class="sm t-warn">{w('beforeAlarmUnknown')}</p>{/if}
    {#if sample?.writes === 0 && !sample.gaps.includes('estimated')}<p class="sm dim">{w('none')}</p>{/if}
    {#if rows.length > 0}<Table label={w('title')} {columns} {rows} {rowAttributes} />{/if}
  {/if}
</section>

<style>
  /* A table ends with a line of its own. */
  .empty {
    padding-bottom: var(--s-2);
    border-bottom: 1px solid var(--line-1);
  }
  .section-head {
    align-items: center;
    margin: 0;
    padding: var(--s-2) var(--gutter) 0;
  }
  p {
    padding-inline: var(--gutter);
  }
  button.link {
    min-width: 24px;
    min-height: 24px;
    color: inherit;
  }
</style>
