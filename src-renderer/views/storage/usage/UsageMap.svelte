<!-- The treemap of the last scan, or the offer to scan. -->
<script lang="ts">
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Select from '#components/controls/Select.svelte';
import ExactText from '#components/ExactText.svelte';
import type { UsageEntry } from '#contract/storage/usage.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes, equalBytes, typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatDuration } from '#lib/format.ts';
import { autoScanLimits } from './auto-scan.ts';
import FileParts from './FileParts.svelte';
import { usageMessages } from './messages.ts';
import { unscannedBytes } from './reclaim-estimate.ts';
import ScanStatus from './ScanStatus.svelte';
import Treemap from './Treemap.svelte';
import type { UsageModel } from './usage-model.svelte.ts';

interface Props {
  model: UsageModel;
  /** Null for a snapshot, whose result cannot change. */
  view: StorageView | null;
  heightPx: number;
  disabledReason?: string | undefined;
  onscan?: () => void;
}

const { model, view, heightPx, disabledReason = '', onscan = () => model.scan() }: Props = $props();
const app = useApp();
const access = useAccess();
const t = useT();
const w = useMessages(usageMessages);

const MINUTE_MS = 60_000;

let trail: HTMLElement | undefined = $state();
const { report, order } = $derived(model);
const isRunning = $derived(model.state === 'running');
const partial = $derived(isRunning && report === null ? model.progress?.partial : undefined);
const scopes = $derived(access.readable.filter(({ isPrefix }) => isPrefix).map(({ key }) => key));
const grownBytes = $derived(report && view && unscannedBytes(report.scan, view));
const note = $derived.by(() => {
  if (partial !== undefined) return w(partial.isSampled ? 'partialSampled' : 'partial');
  if (report === null) return '';
  const { revision, atMs, compactRevision } = report.scan;
  if (view === null) return w('noteRevision', { revision });
  if ((view.compactRevision ?? 0) > compactRevision) return w('noteCompacted');
  if (grownBytes !== null) return w('noteGrown', { size: formatBytes(grownBytes) });
  const minutes = Math.floor((app.nowMs - atMs) / MINUTE_MS);
  if (minutes < 1) return w('noteNow');
  return w('note', { time: formatDuration(minutes * MINUTE_MS, app.i18n.language) });
});

// A restricted user can scan only a prefix that they may read.
$effect(() => {
  if (scopes.some((scope) => equalBytes(scope, model.scope))) return;
  const scope = scopes[0] ?? new Uint8Array();
  if (!equalBytes(scope, model.scope)) model.scope = scope;
});

/** Opens a key in the Keys view, or shows what fills a folder. */
export async function open({ key, isFolder }: UsageEntry): Promise<void> {
  if (!isFolder) return app.navigate('keys', { key: displayBytes(key) });
  await model.show(key);
  // The clicked row or tile is gone.
  trail?.focus();
}

/** Scan and Cancel are one button, so that it keeps the focus. */
const toggle = $derived({
  testid: isRunning ? 'space-cancel' : 'space-start',
  disabled: !isRunning && disabledReason !== '',
  onclick: () => (isRunning ? model.cancel() : onscan()),
});
</script>

<section aria-labelledby="storage-space" data-testid="storage-space" data-state={model.state}>
  <div class="section-head">
    <h2 id="storage-space">{w('title')}</h2>
    <span class="note ell" title={view === null ? undefined : autoScanLimits(w)} data-testid="space-note"
      ><span class:t-warn={grownBytes !== null || partial !== undefined}>{note}</span></span>
    <span class="acts">
      {#if scopes.length > 0}
        <Select
          label={w('scope')}
          hideLabel
          size="sm"
          value={displayBytes(model.scope)}
          options={scopes.map(displayBytes).map((value) => ({ value, label: value }))}
          onchange={(value) => (model.scope = typedBytes(value))}
        />
      {/if}
      {#if report !== null && view !== null}
        <IconButton size="sm" icon={isRunning ? 'stop' : 'refresh'} label={isRunning ? t('common.cancel') : disabledReason || w('scanAgain')} {...toggle} />
      {/if}
    </span>
  </div>
  {#if report === null}
    {#if partial}<Treemap report={partial} order="bytes" {heightPx} />{/if}
    <div class={partial ? 'again running' : 'blank'} style:min-height={partial ? undefined : `${heightPx}px`}>
      <ScanStatus {model} {view} />
      <Button title={isRunning ? '' : disabledReason} {...toggle}>{isRunning ? t('common.cancel') : w('scan')}</Button>
    </div>
    {#if partial?.isSampled}<p class="again xs dim">{w('sampledHint')}</p>{/if}
  {:else}
    <nav aria-label={w('trail')} data-testid="space-trail" tabindex="-1" bind:this={trail}>
      {#if report.prefix.length > 0}
        {#each model.trail as { prefix, label }, i (i)}
          <button
            type="button"
            class={['link', label === '' ? 'all' : 'mono']}
            aria-current={i === model.trail.length - 1 ? 'location' : undefined}
            onclick={() => void model.show(prefix)}
          >{#if label === ''}{w('allKeys')}{:else}<ExactText shown={label} />{/if}</button>
        {/each}
        <button type="button" class="link ml-auto" onclick={() => app.navigate('keys', { prefix: displayBytes(report.prefix) })}>
          {w('browse')}
        </button>
      {/if}
    </nav>
    {#if report.totals.versions === 0}
      <p class="blank sm dim" style:min-height="{heightPx}px">{w('nothing')}</p>
    {:else}
      <Treemap {report} {order} heightPx={heightPx - (report.prefix.length > 0 ? 24 : 0)} onopen={open} />
    {/if}
    <!-- An automatic rescan is quick, and must not move the page. -->
    {#if model.state !== 'done' && !(isRunning && model.isAutomatic)}
      <div class="again"><ScanStatus {model} {view} /></div>
    {:else if report.totals.versions > 0}
      <FileParts scan={report.scan} showsFree={view === null} />
    {/if}
  {/if}
</section>

<style>
  section {
    --current-tint: color-mix(in srgb, var(--plot-1) 30%, var(--bg-0));
    --history-tint: color-mix(in srgb, var(--candidate-fill) 30%, var(--bg-0));
    min-width: 0;
    padding: var(--s-3) var(--gutter);
  }
  .section-head {
    align-items: center;
    min-height: var(--h-control-sm);
  }
  .blank {
    display: grid;
    grid-template-columns: minmax(0, 400px);
    place-content: center;
    justify-items: center;
    gap: var(--s-3);
    padding: var(--s-4);
    border-radius: 2px;
    background: var(--bg-1);
    text-align: center;
    text-wrap: balance;
  }
  .again {
    margin-top: var(--s-2);
  }
  .running {
    display: flex;
    align-items: center;
    gap: var(--s-3);
  }
  nav {
    display: flex;
    flex-wrap: wrap;
    font-size: var(--text-sm);
  }
  nav button {
    min-width: 24px;
    min-height: 24px;
    overflow-wrap: anywhere;
  }
  nav .all {
    margin-right: var(--s-2);
  }
  nav button[aria-current] {
    color: var(--fg-1);
    font-weight: var(--weight-medium);
  }
</style>
