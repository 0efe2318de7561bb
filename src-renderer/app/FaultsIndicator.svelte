<script lang="ts">
// Shows in the title bar that faults are injected, so that nobody leaves them on by mistake.

import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages, useT } from '#lib/context.ts';
import { raftMessages } from '#views/raft/messages.ts';
import { faultTexts } from '#views/raft/status-text.ts';
import type { AppState } from './app-state.svelte.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(raftMessages);

const healing = new Call();
const texts = $derived(
  faultTexts(
    (app.overview.current?.nodes ?? []).map(({ name, process }) => ({
      name,
      process: process?.state ?? null,
      faults: app.faults.find(({ node }) => node === name)?.faults ?? null,
    })),
    w,
  ),
);

function showFaults(): void {
  const lab = app.offered.find(({ id }) => id === 'raft.lab');
  if (lab !== undefined) lab.run();
  else if (can(cluster, 'raft')) app.navigate('raft', { lab: 'faults' });
  else app.navigate('overview');
}

function heal(): void {
  const clusterId = cluster.id;
  // A stopped node is not counted as a fault here, so it must not be started.
  void healing.write({ action: 'faults.heal', clusterId }, () =>
    app.client.call('faults.heal', { clusterId, startNodes: false }),
  );
}
</script>

{#if texts.length > 0}
  <div class="faults hstack flex-none gap-1" data-testid="title-faults">
    <button type="button" class="count" title={texts.join('\n')} onclick={showFaults}>
      {t('faults.active', { n: texts.length })}
    </button>
    <Button
      size="sm"
      busy={healing.isRunning}
      title={t('faults.healWhat')}
      testid="title-heal"
      onclick={heal}>{t('faults.heal')}</Button>
  </div>
{/if}

<style>
  .count {
    height: var(--h-control-sm);
    padding: 0 var(--s-2);
    border-radius: var(--r-2);
    background: var(--warn-soft);
    color: var(--warn);
    font-size: var(--text-sm);
    font-weight: var(--weight-medium);
    white-space: nowrap;
  }
  .count:hover {
    text-decoration: underline;
  }
</style>
