<script lang="ts">
import type { Snippet } from 'svelte';
import Button from '#components/controls/Button.svelte';
import Segments from '#components/controls/Segments.svelte';
import Select from '#components/controls/Select.svelte';
import ExactText from '#components/ExactText.svelte';
import type { UsageEntry, UsageOrder } from '#contract/storage/usage.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes, equalBytes, typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDuration, formatWhen, joinSentences } from '#lib/format.ts';
import FileBar from './FileBar.svelte';
import { usageMessages } from './messages.ts';
import ScanStatus from './ScanStatus.svelte';
import Treemap from './Treemap.svelte';
import UsageTable from './UsageTable.svelte';
import type { UsageModel } from './usage-model.svelte.ts';

interface Props {
  model: UsageModel;
  /** False for a snapshot, whose result cannot change. */
  isLive: boolean;
  /** The current compact revision, if known. */
  compactRevision?: number | null | undefined;
  disabledReason?: string | undefined;
  /** Shown below the parts of the file. */
  advice?: Snippet | undefined;
}

const { model, isLive, compactRevision, disabledReason = '', advice }: Props = $props();
const app = useApp();
const access = useAccess();
const w = useMessages(usageMessages);

let trail: HTMLElement | undefined = $state();
const { report, order } = $derived(model);
const isRunning = $derived(model.state === 'running');
const scopes = $derived(access.readable.filter(({ isPrefix }) => isPrefix).map(({ key }) => key));
const orders = $derived<{ value: UsageOrder; label: string }[]>([
  { value: 'bytes', label: w('size') },
  { value: 'writes', label: w('writes') },
  ...(report?.scan.observedMs == null ? [] : [{ value: 'rate' as const, label: w('rate') }]),
]);
const note = $derived.by(() => {
  if (report === null) return '';
  const { revision, atMs, compactRevision: scanned } = report.scan;
  if (!isLive) return w('noteRevision', { revision });
  const isCompacted = (compactRevision ?? 0) > scanned;
  return w(isCompacted ? 'noteCompacted' : 'note', { revision, time: formatWhen(atMs, app.nowMs) });
});
const basis = $derived.by(() => {
  if (report === null) return '';
  const { revision: to, compactRevision: from, observedMs, maxErrorBytes } = report.scan;
  const span = formatDuration(observedMs ?? 0, app.i18n.language);
  const writes = w('writesBasis', { from: Math.max(1, from), to });
  return joinSentences(
    ...{ bytes: [], writes: [writes], rate: [w('rateBasis', { span })] }[order],
    ...(maxErrorBytes > 0 ? [w('approximate', { size: formatBytes(maxErrorBytes) })] : []),
  );
});

// A restricted user can scan only a prefix that they may read.
$effect(() => {
  if (scopes.some((scope) => equalBytes(scope, model.scope))) return;
  const scope = scopes[0] ?? new Uint8Array();
  if (!equalBytes(scope, model.scope)) model.scope = scope;
});

async function open({ key, isFolder }: UsageEntry): Promise<void> {
  if (!isFolder) return app.navigate('keys', { key: displayBytes(key) });
  await model.show(key);
  // The clicked row or tile is gone.
  trail?.focus();
}
</script>

<section aria-labelledby="storage-space" data-testid="storage-space" data-state={model.state}>
  <div class="section-head">
    <h2 id="storage-space">{w('title')}</h2>
    <span class="note ell" title={note} data-testid="space-note">{note}</span>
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
      {#if isLive || model.state !== 'done'}
        <!-- Scan and Cancel are one button, so that it keeps the focus. -->
        <Button
          size="sm"
          testid={isRunning ? 'space-cancel' : 'space-start'}
          disabled={!isRunning && disabledReason !== ''}
          title={isRunning ? '' : disabledReason}
          onclick={() => (isRunning ? model.cancel() : model.scan())}
        >{isRunning ? w('cancel') : report === null ? w('scan') : w('scanAgain')}</Button>
      {/if}
    </span>
  </div>
  <div class="body">
    <ScanStatus {model} showsPlan={report === null || (isLive && model.plan?.isHeavy === true)} />
    {#if report !== null}
      <div><FileBar scan={report.scan} /></div>
      {@render advice?.()}
      {#if report.totals.versions === 0}
        <p class="sm dim">{w('nothing')}</p>
      {:else}
        {@const hasFolders = report.children.some(({ isFolder }) => isFolder)}
        <div>
          <div class="tools">
            <nav aria-label={w('trail')} data-testid="space-trail" tabindex="-1" bind:this={trail}>
              {#each model.trail as { prefix, label }, i (i)}
                <button
                  type="button"
                  class={{ mono: label !== '', all: label === '' }}
                  aria-current={i === model.trail.length - 1 ? 'location' : undefined}
                  onclick={() => void model.show(prefix)}
                >{#if label === ''}{w('allKeys')}{:else}<ExactText shown={label} />{/if}</button>
              {/each}
            </nav>
            {#if report.prefix.length > 0}
              <Button
                size="sm"
                variant="quiet"
                onclick={() => app.navigate('keys', { prefix: displayBytes(report.prefix) })}
              >{w('browse')}</Button>
            {/if}
            <Segments
              size="sm"
              value={order}
              label={w('rankBy')}
              options={orders}
              onchange={(next) => void model.show(report.prefix, next)}
            />
          </div>
          <Treemap {report} {order} onopen={open} />
        </div>
        {#if basis !== ''}<p class="sm dim" data-testid="space-basis">{basis}</p>{/if}
        <div class="tables">
          <UsageTable
            title={w(hasFolders ? 'prefixes' : 'keys')}
            entries={report.children}
            hasRemainder
            testid="space-row"
            {report}
            {order}
            onopen={open}
          />
          {#if hasFolders}
            <UsageTable
              title={w('keys')}
              entries={report.topKeys}
              hasRemainder={false}
              testid="space-key"
              {report}
              {order}
              onopen={open}
            />
          {/if}
        </div>
      {/if}
    {/if}
  </div>
</section>

<style>
  section {
    --current-tint: color-mix(in srgb, var(--plot-1) 24%, var(--bg-0));
    --history-tint: color-mix(in srgb, var(--candidate-fill) 27%, var(--bg-0));
  }
  .section-head {
    align-items: center;
  }
  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s-3);
  }
  .tools {
    display: flex;
    align-items: center;
    gap: var(--s-2);
    margin-bottom: var(--s-2);
  }
  nav {
    display: flex;
    flex: 1;
    flex-wrap: wrap;
    min-width: 0;
    font-size: var(--text-sm);
  }
  nav button {
    min-width: 24px;
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    overflow-wrap: anywhere;
    text-align: left;
    cursor: pointer;
  }
  nav button:hover {
    text-decoration: underline;
  }
  nav .all {
    margin-right: var(--s-2);
  }
  nav button[aria-current] {
    color: var(--fg-1);
    font-weight: var(--weight-medium);
  }
  .tables {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 610px), 1fr));
    gap: var(--s-3) var(--s-8);
  }
</style>
