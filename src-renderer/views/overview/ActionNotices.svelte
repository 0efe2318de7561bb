<script lang="ts">
// The confirmation that an action on a node or the cluster is waiting for, and the last failure.

import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { joinSentences } from '#lib/format.ts';
import { holdFocus } from '#lib/hold-focus.ts';
import { overviewMessages } from './messages.ts';
import { type NodeActions, startFailureOf } from './node-actions.svelte.ts';
import { ACTION_LABELS } from './node-menu.ts';
import { outageWarning } from './outage.ts';
import { isAlive } from './overview-model.ts';

interface Props {
  cluster: ClusterSummary;
  overview: ClusterOverview | null;
  actions: NodeActions;
}

const { cluster, overview, actions }: Props = $props();
const app = useApp();
const w = useMessages(overviewMessages);

/** The failure of the last user action, or of the automatic start at app launch. */
const failure = $derived(
  actions.failure ?? (actions.clusterBusy === null ? startFailureOf(cluster) : null),
);

$effect(() => actions.showFailure());

const confirmation = $derived.by(() => {
  const { pending } = actions;
  if (pending === null || overview === null) return null;
  if (pending.kind === 'cluster') {
    const n = overview.nodes.filter(isAlive).length;
    const endpoints = cluster.endpoints.map((url) => url.replace(/^https?:\/\//, '')).join(', ');
    return { text: w('confirmStopCluster', { n, endpoints }), button: w('doStopCluster', { n }) };
  }
  const { node, action, evidence } = pending;
  const button = w(ACTION_LABELS[action], { node });
  if ('error' in evidence)
    return { text: w('confirmUnchecked', { error: evidence.error }), button };
  // Recomputed, because nodes can start or stop while the confirmation is open.
  const newest = overview.atMs > evidence.atMs ? overview : evidence;
  const text = joinSentences(...outageWarning(actions.outageOf(newest, node), node, app.i18n));
  return { text, button };
});

function onkeydown(event: KeyboardEvent): void {
  if (event.key === 'Escape' && actions.pending !== null) actions.cancel();
}
</script>

<svelte:window {onkeydown} />

{#if confirmation !== null}
  <Notice tone="warn" testid="confirm">
    {confirmation.text}
    {#snippet action()}
      <span {@attach holdFocus}>
        <Button size="sm" kbd="Esc" onclick={() => actions.cancel()}>
          {app.i18n.t('common.cancel')}
        </Button>
      </span>
      <Button size="sm" variant="danger" testid="confirm-do" onclick={() => actions.confirm()}>
        {confirmation.button}
      </Button>
    {/snippet}
  </Notice>
{/if}

{#if failure !== null}
  {@const { action: failed, text, isPortTaken } = failure}
  <Notice tone="danger" testid="action-failed">
    {w('failed', { action: w(failed), error: text })}
    {#snippet action()}
      {#if isPortTaken}
        <Button size="sm" testid="other-ports" onclick={() => void actions.power(true, true)}>
          {app.i18n.t('cluster.otherPorts')}
        </Button>
      {/if}
      {#if actions.failure !== null}
        <Button size="sm" onclick={() => actions.dismissFailure()}>{app.i18n.t('common.close')}</Button>
      {/if}
    {/snippet}
  </Notice>
{/if}
