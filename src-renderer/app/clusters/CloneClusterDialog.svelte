<script lang="ts">
import { untrack } from 'svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { nameOfCopy, nameProblem } from '#lib/cluster-names.ts';
import { useMessages, useT } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { clusterAppearanceMessages } from './appearance-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const t = useT();
const w = useMessages(clusterAppearanceMessages);

let name = $state(untrack(() => nameOfCopy(cluster.name, app.clusters.list)));
let withData = $state(true);

const problem = $derived(nameProblem(name, app.clusters.list));
const hasLeader = $derived(cluster.health === 'healthy' || cluster.health === 'degraded');

async function submit(): Promise<void> {
  const clone = { clusterId: cluster.id, name: name.trim(), withData: withData && hasLeader };
  const made = await app.client.call('clusters.clone', clone);
  app.router.toView(made.id, 'overview');
}
</script>

<FormDialog
  {...shellFrame(app, 'clone')}
  write={{ action: 'clusters.clone', clusterId: cluster.id }}
  title={w('cloneTitle', { name: cluster.name })}
  intro={w('cloneIntro', { name: cluster.name })}
  testid="clone-cluster"
  submitLabel={w('cloneDo')}
  busyLabel={w('cloning')}
  submitTestid="clone-do"
  invalid={problem !== null}
  {submit}
>
  <TextField
    bind:value={name}
    label={w('cloneName')}
    error={problem === null ? null : t(`add.${problem}`)}
    testid="clone-name"
  />
  {#if hasLeader}
    <Checkbox bind:checked={withData} testid="clone-data">{w('cloneData')}</Checkbox>
  {:else}
    <p class="sm dim">{w('cloneStopped')}</p>
  {/if}
</FormDialog>
