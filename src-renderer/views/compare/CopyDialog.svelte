<script lang="ts">
import type { ContractClient } from '#api/client.ts';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import Notice from '#components/Notice.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { COMPARE_KINDS } from '#contract/compare/kinds.ts';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import ApplyDialog from './ApplyDialog.svelte';
import type { ApplyChoice } from './apply-run.svelte.ts';
import type { CompareModel } from './compare-model.svelte.ts';
import { Marks } from './marks.ts';
import { compareMessages } from './messages.ts';
import ObstacleList from './ObstacleList.svelte';
import type { CompareRequest, SideForm } from './request.ts';
import type { Wording } from './wording.ts';

interface Props {
  client: ContractClient;
  model: CompareModel;
  request: CompareRequest;
  wording: Wording;
  clusters: readonly ClusterSummary[];
  onchoose: (destination: SideForm) => void;
  onclose: (hasWritten: boolean) => void;
}

const { client, model, request, wording, clusters, onchoose, onclose }: Props = $props();
const w = useMessages(compareMessages);

/** A pause in typing starts the new preview. */
const TYPING_PAUSE_MS = 500;

const choice: ApplyChoice = $derived({
  to: 'right',
  selection: new Marks({ isAll: true }).selection({ kinds: [...COMPARE_KINDS], text: '' }),
  effects: { add: true, change: false },
});
const options = $derived(
  clusters
    .filter((cluster) => can(cluster, 'write'))
    .map(({ id, name }) => ({ value: id, label: displayText(name) })),
);

let prefix = $derived(request.right.prefix);
const isSettled = $derived(prefix === request.right.prefix);
$effect(() => {
  const typed = { ...request.right, prefix };
  if (isSettled) return;
  const timer = setTimeout(() => onchoose(typed), TYPING_PAUSE_MS);
  return () => clearTimeout(timer);
});

const product = $derived(wording.clusters.left?.product);
const hasCluster = $derived(request.right.clusterId !== '');
let isChecked = $state(false);
</script>

<ApplyDialog {client} {model} {wording} verb="copy" {choice} isSettled={isSettled && (product === undefined || isChecked)} {onclose}>
  {#snippet lead()}
    <div class="destination">
      <Select
        value={request.right.clusterId}
        label={w('toCluster')}
        {options}
        placeholder={w('chooseCluster')}
        width="100%"
        testid="copy-cluster"
        onchange={(clusterId) => onchoose({ clusterId, prefix, revision: '' })}
      />
      <TextField
        bind:value={prefix}
        label={w(request.isKey ? 'toKey' : 'toPrefix')}
        mono
        error={request.isReady || !hasCluster ? null : w('sameTarget')}
        testid="copy-prefix"
      />
    </div>
    {#if options.length === 0}
      <Notice tone="warn">{w('noEtcdText')}</Notice>
    {:else if !hasCluster}
      <p class="sm dim">{w('chooseDestination')}</p>
    {/if}
    {#if product !== undefined}<ObstacleList {client} {request} from="left" {product} bind:isChecked />{/if}
  {/snippet}
</ApplyDialog>

<style>
  .destination {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 2fr);
    align-items: start;
    gap: var(--s-3);
  }
</style>
