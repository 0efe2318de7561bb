<script lang="ts">
import { onMount, untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { ConnectedProgram } from '#contract/clusters/local.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { canWrite, ROOT } from '#lib/permissions.ts';
import type { AppState } from '../app-state.svelte.ts';
import { securityMessages } from './security-messages.ts';
import { shellFrame } from './shell-frame.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(securityMessages);

/** The state when the dialog opened. The cluster changes before the dialog closes. */
const isSecure = untrack(() => cluster.certificates !== undefined);
const isStopped = untrack(() => cluster.health === 'stopped');
/** Undefined while loading. Null if the clients cannot be listed. */
let programs = $state.raw<ConnectedProgram[] | null | undefined>(undefined);
/** The users other than root that have write permission. */
let writers = $state.raw<string[]>([]);

onMount(() => {
  void readPrograms(cluster.id);
  // Another process may be using the ports of a stopped cluster.
  if (!isStopped) void readWriters(cluster.id);
});

async function readPrograms(clusterId: string): Promise<void> {
  const result = await new Call().read(() => app.client.call('clusters.programs', { clusterId }));
  programs = result.ok ? result.value : null;
}

async function readWriters(clusterId: string): Promise<void> {
  const result = await new Call().read(() => app.client.call('users.table', { clusterId }));
  // Users cannot be listed without a leader.
  if (!result.ok) return;
  const names = result.value.users.map(({ name }) => name);
  writers = names.filter((name) => name !== ROOT && canWrite(name, result.value));
}

async function submit(): Promise<void> {
  const { id: clusterId, name } = cluster;
  await app.client.call(isSecure ? 'clusters.unsecure' : 'clusters.secure', { clusterId });
  if (isSecure) app.toasts.done(w('unsecured', { name }));
  // Clients now need the new connection settings.
  else if (!app.hasLeftDialogCluster) app.openDialog('connect', clusterId);
}
</script>

<FormDialog
  {...shellFrame(app, 'secure')}
  write={{ action: isSecure ? 'clusters.unsecure' : 'clusters.secure', clusterId: cluster.id }}
  title={w(isSecure ? 'unsecureTitle' : 'secureTitle', { name: cluster.name })}
  intro={w(isSecure ? 'unsecureIntro' : 'secureIntro')}
  testid="secure-cluster"
  submitLabel={w(isSecure ? 'unsecureDo' : 'secureDo')}
  busyLabel={w(isSecure ? 'unsecuring' : 'securing')}
  submitTestid="secure-do"
  danger={isSecure}
  {submit}
>
  <dl class="kv">
    <dt>{w('writes')}</dt>
    <dd>
      {#if isSecure}
        {w('writesOpen')}
      {:else}
        {w('writesSecure')}
        {#if writers.length > 0}<p>{w('writesUsers', { names: writers.join(', ') })}</p>{/if}
      {/if}
    </dd>
    <dt>{w('now')}</dt>
    <dd data-testid="secure-programs">
      {#if programs === undefined}
        …
      {:else if programs === null}
        {w('unknown')}
      {:else if programs.length === 0}
        {w('nobody')}
      {:else}
        {#each programs as { pid, name }}
          <p>{pid === null ? w('foreign') : w('program', { name, pid: `${pid}` })}</p>
        {/each}
        <p class="dim">{w(isSecure ? 'cutOff' : 'refused', { n: programs.length })}</p>
      {/if}
    </dd>
    {#if !isSecure}
      <dt>{w('me')}</dt>
      <dd>{w('meSecure')}</dd>
    {/if}
    <dt>{w(isStopped ? 'start' : 'pause')}</dt>
    <dd>{w(isStopped ? 'startText' : 'pauseText')}</dd>
  </dl>
</FormDialog>
