<!-- The progress and the result of "Save snapshot". -->
<script lang="ts">
import { errorText } from '#api/client.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import Button from '../controls/Button.svelte';
import Meter from '../Meter.svelte';
import { snapshotRunMessages } from './messages.ts';
import type { SnapshotRun } from './snapshot-run.svelte.ts';

const { snapshot }: { snapshot: SnapshotRun } = $props();
const t = useT();
const w = useMessages(snapshotRunMessages);

const { bytes, totalBytes, node } = $derived(snapshot);
</script>

<div data-testid="storage-snapshot" data-state={snapshot.outcome}>
  {#if snapshot.isRunning}
    <!-- Outside the live region below, which would announce every progress update. -->
    <div class="hstack gap-3">
      <Meter value={totalBytes === 0 ? 0 : bytes / totalBytes} label={w('copies')} tone="plot" width="200px" />
      <span class="dim">
        {totalBytes === 0
          ? w('snapshotAsking')
          : w('snapshotRunning', { got: formatBytes(bytes), total: formatBytes(totalBytes), node })}
      </span>
      <Button size="sm" variant="quiet" testid="snapshot-cancel" onclick={() => snapshot.cancel()}>{t('common.cancel')}</Button>
    </div>
  {/if}
  <div role="status">
    {#if snapshot.isRunning}
      <span class="sr-only">{w('snapshotAsking')}</span>
    {:else if snapshot.outcome === 'done'}
      <p data-testid="snapshot-done">{w('snapshotDone', { file: snapshot.fileName, size: formatBytes(bytes), node })}</p>
      <p class="dim">{w('snapshotSum')} <span class="mono" data-testid="snapshot-sum">{snapshot.sha256}</span></p>
      {#if snapshot.warning !== null}<p class="t-danger">{w(snapshot.warning, { node })}</p>{/if}
    {:else if snapshot.outcome === 'damaged'}
      <p class="t-danger">{w('snapshotDamaged')}</p>
    {:else if snapshot.outcome === 'failed'}
      <p class="t-danger">{w('snapshotFailed', { error: errorText(snapshot.error) })}</p>
    {/if}
  </div>
</div>
