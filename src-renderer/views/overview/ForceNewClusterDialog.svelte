<!-- Confirms the last resort for a local cluster without a quorum. -->
<script lang="ts">
import { untrack } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import CancelButton from '#components/controls/CancelButton.svelte';
import Select from '#components/controls/Select.svelte';
import WriteDialog from '#components/overlays/WriteDialog.svelte';
import { survivors } from '#contract/members/survivors.ts';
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
let busy = $state(false);
let failure = $state<string | null>(null);

const options = $derived(
  candidates.map(({ name, commitIndex }) => ({
    value: name,
    label: w('candidate', { node: name, index: commitIndex ?? '?' }),
  })),
);
const others = $derived(nodes.flatMap(({ name }) => (name === node ? [] : [name])));

async function force(): Promise<void> {
  busy = true;
  failure = null;
  try {
    await client.call('members.forceNewCluster', { clusterId: cluster.id, node });
    app.toasts.done(w('done', { node }));
    onclose();
  } catch (error) {
    failure = errorText(error);
  } finally {
    busy = false;
  }
}
</script>

<WriteDialog open title={w('title')} intro={w('intro')} testid="force-new-cluster" {onclose}>
  {#if options.length > 1}
    <Select bind:value={node} label={w('keep')} {options} disabled={busy} testid="force-node" />
  {/if}
  <dl class="kv">
    <dt>{w('kept')}</dt>
    <dd>{w('keptText', { node })}</dd>
    <dt>{w('removed')}</dt>
    <dd>{w('removedText', { nodes: others.join(', ') })}</dd>
    <dt>{w('lost')}</dt>
    <dd class="t-warn">{w('lostText', { node })}</dd>
  </dl>
  {#if failure !== null}<p class="sm t-danger" role="alert">{failure}</p>{/if}
  {#snippet footer()}
    <span data-autofocus><CancelButton running={busy} {onclose} /></span>
    <Button
      variant="dangerFill"
      {busy}
      busyLabel={w('running')}
      testid="force-do"
      onclick={() => void force()}>{w('confirm', { node })}</Button>
  {/snippet}
</WriteDialog>
