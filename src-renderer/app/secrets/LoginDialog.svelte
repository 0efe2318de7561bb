<script lang="ts">
import Dialog from '#components/overlays/Dialog.svelte';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages } from '#lib/context.ts';
import LoginForm from '#views/users/LoginForm.svelte';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';

interface Props {
  app: AppState;
  /** True if the current view has its own login form. */
  hasOwnForm: boolean;
}

/**
 * Prompts for a login on request, and when the current cluster rejects the saved user because the password was not
 * stored or has changed.
 */
const { app, hasOwnForm }: Props = $props();
const w = useMessages(secretsMessages);

const requested = $derived(app.clusters.byId(app.loginClusterId ?? ''));
const cluster = $derived(requested ?? app.cluster);
const clusterId = $derived(cluster?.id ?? '');
const user = $derived(cluster?.refusedUser);
/** The clusters whose dialog the user has dismissed. A successful login removes the entry. */
let closed = $state.raw<readonly string[]>([]);
const isPrompted = $derived(
  user !== undefined && !hasOwnForm && app.canPromptForLogin && !closed.includes(clusterId),
);

function close(): void {
  closed = [...closed, clusterId];
  app.loginClusterId = null;
}

$effect(() => {
  if (user === undefined && closed.includes(clusterId)) {
    closed = closed.filter((id) => id !== clusterId);
  }
});
</script>

{#if cluster !== null}
  <Dialog
    open={requested !== null || isPrompted}
    title={w('loginTitle', { name: clusterLabel(cluster, app.i18n) })}
    intro={user === undefined ? w('loginNoUserText') : w(cluster.lacksPassword ? 'loginMissingText' : 'loginText', { user })}
    width="480px"
    testid="login-dialog"
    onclose={close}
  >
    <!-- Clears the form when the cluster changes. -->
    {#key clusterId}
      <LoginForm client={app.client} {clusterId} user={user ?? cluster.user} onclose={close} />
    {/key}
  </Dialog>
{/if}
