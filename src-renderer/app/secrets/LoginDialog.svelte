<script lang="ts">
import Dialog from '#components/overlays/Dialog.svelte';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { useMessages } from '#lib/context.ts';
import LoginForm from '#views/users/LoginForm.svelte';
import { UsersModel } from '#views/users/users-model.svelte.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';

interface Props {
  app: AppState;
  cluster: ClusterSummary;
  /** True if the current view has its own login form. */
  hasOwnForm: boolean;
}

/** Prompts for a login when a cluster rejects the saved user, because the password was not stored or has changed. */
const { app, cluster, hasOwnForm }: Props = $props();
const w = useMessages(secretsMessages);

const model = $derived(new UsersModel(app.client, cluster.id));
const user = $derived(cluster.refusedUser);
/** The clusters whose dialog the user has dismissed. A successful login removes the entry. */
let closed = $state.raw<readonly string[]>([]);
const close = (id: string) => (closed = [...closed, id]);
const open = $derived(
  user !== undefined && !hasOwnForm && app.canPromptForLogin && !closed.includes(cluster.id),
);

$effect(() => {
  if (user === undefined && closed.includes(cluster.id)) {
    closed = closed.filter((id) => id !== cluster.id);
  }
});
</script>

<Dialog
  {open}
  title={w('loginTitle', { name: clusterLabel(cluster, app.i18n) })}
  intro={w('loginText', { user: user ?? '' })}
  width="480px"
  testid="login-dialog"
  onclose={() => close(cluster.id)}
>
  <!-- Clears the form when the cluster changes. -->
  {#key cluster.id}
    {@const { id } = cluster}
    <LoginForm {model} {user} onclose={() => close(id)} />
  {/key}
</Dialog>
