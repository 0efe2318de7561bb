<script lang="ts">
import { onMount } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import CommandButton from '#components/commands/CommandButton.svelte';
import Segments from '#components/controls/Segments.svelte';
import type { BackupStatus } from '#contract/backups/backups.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes, formatDuration } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { backupMessages } from './messages.ts';
import RestoreCommands from './RestoreCommands.svelte';
import ScheduleCommands from './ScheduleCommands.svelte';

/** Another process makes the backups, so their state is polled. */
const POLL_MS = 5_000;

const { cluster, client }: { cluster: ClusterSummary; client: ContractClient } = $props();
const app = useApp();
const w = useMessages(backupMessages);

let status = $state.raw<BackupStatus | null>(null);
const call = new Call();
const kept = useKeptState('backups', { tab: 'schedule' });

const age = (atMs: number): string =>
  formatDuration(Math.max(1_000, app.nowMs - atMs), app.i18n.language);

async function load(): Promise<void> {
  const result = await call.read(() => client.call('backups.status', { clusterId: cluster.id }));
  if (result.ok) status = result.value;
}

onMount(() => {
  void load();
  const timer = setInterval(() => document.hidden || call.isRunning || void load(), POLL_MS);
  return () => clearInterval(timer);
});
</script>

<section aria-labelledby="storage-backups" data-testid="storage-backups">
  <div class="section-head">
    <h2 id="storage-backups">{w('title')}</h2>
    <span class="acts">
      <Segments
        bind:value={kept.tab}
        label={w('show')}
        size="sm"
        options={[
          { value: 'schedule', label: w('schedule') },
          { value: 'restore', label: w('restore') },
        ]}
      />
    </span>
  </div>
  {#if call.errorText !== ''}
    <p class="t-danger">{w('loadFailed', { error: call.errorText })}</p>
  {/if}
  {#if status !== null}
    {@const { last, failure, warning } = status}
    <div data-testid="backup-state">
      {#if last === null && warning === undefined}
        <p class="dim">{w('none')}</p>
      {:else if last !== null}
        <p class:t-danger={status.isMissing}>
          {status.isMissing
            ? w('missing', { age: age(last.atMs) })
            : w('last', { age: age(last.atMs), size: formatBytes(last.bytes) })}
        </p>
        <p class="mono sm dim">{last.file}</p>
      {/if}
      {#if warning !== undefined}
        <p class="t-warn">{w('warned', { age: age(warning.atMs), warning: warning.message })}</p>
        <p class="mono sm dim">{warning.file}</p>
        {#if warning.acceptCommand !== undefined}
          <div class="sm dim">{w('accept')} <CommandButton command={() => warning.acceptCommand ?? null} /></div>
        {/if}
      {/if}
      {#if failure !== null}
        <p class="t-danger">{w('failed', { age: age(failure.atMs), error: failure.message })}</p>
      {/if}
    </div>
    {#if kept.tab === 'schedule'}
      <ScheduleCommands {cluster} {client} {status} onbackup={load} />
    {:else}
      <RestoreCommands {client} proposed={last?.file ?? warning?.file ?? ''} />
    {/if}
  {/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s-2);
  }
  .section-head {
    align-items: center;
    margin-bottom: 0;
  }
  .mono + p {
    margin-top: var(--s-2);
  }
  p {
    overflow-wrap: anywhere;
  }
</style>
