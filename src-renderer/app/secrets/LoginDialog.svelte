<script lang="ts">
import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import Dialog from '../../components/Dialog.svelte';
import { clusterLabel } from '../../lib/cluster-label.ts';
import { useMessages } from '../../lib/context.ts';
import LoginForm from '../../views/users/LoginForm.svelte';
import { UsersModel } from '../../views/users/users-model.svelte.ts';
import type { AppState } from '../app-state.svelte.ts';
import { secretsMessages } from './messages.ts';

interface Props {
  app: AppState;
  cluster: ClusterSummary;
  /** The view asks by itself. */
  isAsked: boolean;
}

/** A cluster that refuses the app's own user: the password was not kept, or is another one now. */
const { app, cluster, isAsked }: Props = $props();
const w = useMessages(secretsMessages);

const model = $derived(new UsersModel(app.client, cluster.id));
const user = $derived(cluster.refusedUser);
/** By cluster: those that somebody closed, until they let the app in. */
let closed = $state.raw<readonly string[]>([]);
const close = (id: string) => (closed = [...closed, id]);
const open = $derived(
  user !== undefined && !isAsked && app.mayAskForLogin && !closed.includes(cluster.id),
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
  <!-- What was typed for one cluster is not for the next. -->
  {#key cluster.id}
    {@const { id } = cluster}
    <LoginForm {model} {user} onclose={() => close(id)} />
  {/key}
</Dialog>
