<script lang="ts">
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import { DIFF_KINDS } from '../../../src-main/contract/diff/kinds.ts';
import type { Obstacles } from '../../../src-main/contract/diff/obstacles.ts';
import type { BulkScope } from '../../../src-main/contract/keys/bulk.ts';
import { type ContractClient, errorText } from '../../api/client.ts';
import Notice from '../../components/Notice.svelte';
import Select from '../../components/Select.svelte';
import TextField from '../../components/TextField.svelte';
import { displayText, typedBytes } from '../../lib/bytes.ts';
import { useMessages } from '../../lib/context.ts';
import { parseScope } from '../../lib/scope-param.ts';
import ApplyDialog from './ApplyDialog.svelte';
import type { ApplyChoice } from './apply-run.svelte.ts';
import type { DiffModel } from './diff-model.svelte.ts';
import { Marks } from './marks.ts';
import { diffMessages } from './messages.ts';
import ObstacleList from './ObstacleList.svelte';
import type { DiffRequest, SideForm } from './request.ts';
import type { Wording } from './wording.ts';

interface Props {
  client: ContractClient;
  model: DiffModel;
  request: DiffRequest;
  wording: Wording;
  clusters: readonly ClusterSummary[];
  onchoose: (destination: SideForm) => void;
  onclose: (hasWritten: boolean) => void;
}

const { client, model, request, wording, clusters, onchoose, onclose }: Props = $props();
const w = useMessages(diffMessages);

/** A pause in typing starts the new preview. */
const TYPING_PAUSE_MS = 500;

const choice: ApplyChoice = $derived({
  to: 'right',
  selection: new Marks(true).selection({ kinds: [...DIFF_KINDS], text: '' }),
  effects: { create: true, overwrite: false },
  includesLeased: request.isKey,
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
// The check depends only on the source, so another destination does not start it again.
const { clusterId: sourceId, prefix: sourcePrefix } = $derived(request.left);
const { isKey, within } = $derived(request);
let obstacles = $state.raw<Obstacles | null>(null);
let checkError = $state.raw<unknown>(null);
$effect(() => {
  if (product === undefined) return;
  const key = typedBytes(sourcePrefix);
  const whole: BulkScope = isKey ? { kind: 'keys', keys: [key] } : { kind: 'prefix', prefix: key };
  const input = { clusterId: sourceId, scope: parseScope(within) ?? whole };
  obstacles = null;
  checkError = null;
  const stream = client.open('diff.obstacles', input, {
    onItems: (items) => {
      obstacles = items.at(-1) ?? null;
    },
    onEnd: (error) => {
      checkError = error;
    },
  });
  return () => stream.close();
});
const isChecked = $derived(product === undefined || obstacles?.isDone === true);
</script>

<ApplyDialog {client} {model} {wording} verb="copy" {choice} isSettled={isSettled && isChecked} {onclose}>
  {#snippet destination()}
    <div class="destination">
      <Select
        value={request.right.clusterId}
        label={w('toCluster')}
        {options}
        width="100%"
        testid="copy-cluster"
        onchange={(clusterId) => onchoose({ clusterId, prefix, revision: '' })}
      />
      <TextField
        bind:value={prefix}
        label={w(request.isKey ? 'toKey' : 'toPrefix')}
        mono
        error={request.isReady ? null : w('sameTarget')}
        testid="copy-prefix"
      />
    </div>
    {#if product !== undefined && options.length === 0}<Notice tone="warn">{w('noEtcdText')}</Notice>{/if}
    {#if checkError}
      <Notice tone="danger">{errorText(checkError)}</Notice>
    {:else if product !== undefined}
      <ObstacleList {obstacles} {product} />
    {/if}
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
