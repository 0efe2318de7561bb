<script lang="ts">
import type { Write } from '#api/call.svelte.ts';
import NewPassword from '#components/controls/NewPassword.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { ROOT } from '#contract/users/rights.ts';
import type { UserTable } from '#contract/users/users.ts';
import { useMessages } from '#lib/context.ts';
import { usersMessages } from './messages.ts';
import { isPassword } from './password-rule.ts';
import { usersFrame } from './users-frame.ts';
import type { UsersModel } from './users-model.svelte.ts';

interface Props {
  model: UsersModel;
  table: UserTable;
  ondone: (isEnabled: boolean) => void;
  onclose: () => void;
}

/** Explains the effect of enabling or disabling authentication, and applies it after confirmation. */
const { model, table, ondone, onclose }: Props = $props();
const w = useMessages(usersMessages);
let password = $state('');
let fields = $state<NewPassword>();
const others = $derived(table.users.filter(({ name }) => name !== ROOT).length);
const write: Write = $derived({
  action: table.enabled ? 'users.disable' : 'users.enable',
  clusterId: model.clusterId,
});

async function submit(): Promise<void> {
  const { enabled } = table;
  if (enabled) await model.change('users.disable', {});
  else await model.change('users.enable', { password, expectOff: true });
  ondone(!enabled);
}
</script>

{#if table.enabled}
  <FormDialog {...usersFrame(w)} title={w('offTitle')} intro={w('offText')} submitLabel={w('offDo')} danger {write} {submit} {onclose} />
{:else}
  <FormDialog
    {...usersFrame(w)}
    title={w('onTitle')}
    intro={w('onText')}
    submitLabel={w('onDo')}
    validate={() => fields?.validate() === true}
    {write}
    {submit}
    {onclose}
  >
    <p data-testid="access-who">{others === 0 ? w('onNobody') : w('onUsers', { n: others })}</p>
    <p>{w('onRoot')}</p>
    <div data-autofocus>
      <NewPassword
        bind:this={fields}
        bind:value={password}
        error={isPassword(password) ? null : w('errPassword')}
        testid="root-password"
      />
    </div>
    <p class="xs faint">{w('passwordNote')}</p>
  </FormDialog>
{/if}
