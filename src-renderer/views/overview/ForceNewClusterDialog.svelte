<!-- Confirms the last resort for a local cluster without a quorum. -->
<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { survivors } from '#common/members/survivors.ts';
import Select from '#components/controls/Select.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { forceMessages } from './force-messages.ts';

interface Props {
  /** The overview when the dialog was opened. All nodes stop during the recovery, which must not change the text. */
  overview: ClusterOverview;
  client: Pick<ContractClient, 'call'>;
  onclose: () => void;
}

const { overview, client, onclose }: Props = $props();
const app = useApp();
const w = useMessages(forceMessages);

const { nodes, cluster } = untrack(() => overview);
const candidates = survivors(nodes);

let node = $state(candidates[0]?.name ?? '');
const call = new Call();

const options = $derived(
  candidates.map(({ name, commitIndex }) => ({
    value: name,
    label: w('candidate', { node: name, index: commitIndex ?? '?' }),
  })),
);
const others = $derived(nodes.flatMap(({ name }) => (name === node ? [] : [name])));

async function submit(): Promise<void> {
  const input = { clusterId: cluster.id, node };
  await client.call('members.forceNewCluster', input);
  app.toasts.done(w('done', { node: input.node }));
}
</script>

<FormDialog
  write={{ action: 'members.forceNewCluster', clusterId: cluster.id, subject: node }}
  title={w('title')}
  intro={w('intro')}
  testid="force-new-cluster"
  error={{ testid: 'force-error' }}
  submitLabel={w('confirm', { node })}
  busyLabel={w('running')}
  submitTestid="force-do"
  danger
  {call}
  {submit}
  {onclose}
>
  {#if options.length > 1}
    <Select bind:value={node} label={w('keep')} {options} disabled={call.isRunning} testid="force-node" />
  {/if}
  <dl class="kv">
    <dt>{w('kept')}</dt>
    <dd>{w('keptText', { node })}</dd>
    <dt>{w('removed')}</dt>
    <dd>{w('removedText', { nodes: others.join(', ') })}</dd>
    <dt>{w('lost')}</dt>
    <dd class="t-warn">{w('lostText', { node })}</dd>
  </dl>
</FormDialog>
