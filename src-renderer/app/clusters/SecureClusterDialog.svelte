<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import type { ConnectedProgram } from '#contract/clusters/local.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useMessages } from '#lib/context.ts';
import { canWrite, ROOT } from '#lib/permissions.ts';
import type { AppState } from '../app-state.svelte.ts';
import ClusterFormDialog from './ClusterFormDialog.svelte';
import { securityMessages } from './security-messages.ts';

const { app, cluster }: { app: AppState; cluster: ClusterSummary } = $props();
const w = useMessages(securityMessages);

/** The state when the dialog opened. The cluster changes before the dialog closes. */
let isSecure = $state(false);
let isStopped = $state(false);
/** Undefined while loading. Null if the clients cannot be listed. */
let programs = $state.raw<ConnectedProgram[] | null | undefined>(undefined);
/** The users other than root that have write permission. */
let writers = $state.raw<string[]>([]);
const programsCall = new Call();
const usersCall = new Call();

function onopen(): void {
  isSecure = cluster.certificates !== undefined;
  programs = undefined;
  writers = [];
  isStopped = cluster.health === 'stopped';
  void readPrograms(cluster.id);
  // Another process may be using the ports of a stopped cluster.
  if (isStopped) usersCall.reset();
  else void readWriters(cluster.id);
}

async function readPrograms(clusterId: string): Promise<void> {
  const result = await programsCall.read(() => app.client.call('clusters.programs', { clusterId }));
  if (result.ok) programs = result.value;
  else if (result.error !== null) programs = null;
}

async function readWriters(clusterId: string): Promise<void> {
  const result = await usersCall.read(() => app.client.call('users.table', { clusterId }));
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

<ClusterFormDialog
  {app}
  dialog="secure"
  action={isSecure ? 'clusters.unsecure' : 'clusters.secure'}
  title={w(isSecure ? 'unsecureTitle' : 'secureTitle', { name: cluster.name })}
  intro={w(isSecure ? 'unsecureIntro' : 'secureIntro')}
  testid="secure-cluster"
  submitLabel={w(isSecure ? 'unsecureDo' : 'secureDo')}
  busyLabel={w(isSecure ? 'unsecuring' : 'securing')}
  submitTestid="secure-do"
  danger={isSecure}
  {onopen}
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
</ClusterFormDialog>
