<script lang="ts">
import type { Write } from '#api/call.svelte.ts';
import TextField from '#components/controls/TextField.svelte';
import { ROOT } from '#contract/users/rights.ts';
import type { UserTable } from '#contract/users/users.ts';
import { useMessages } from '#lib/context.ts';
import ChangeForm from './ChangeForm.svelte';
import { usersMessages } from './messages.ts';
import { isPassword } from './password-rule.ts';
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
let touched = $state(false);
const others = $derived(table.users.filter(({ name }) => name !== ROOT).length);
const write: Write = $derived({
  action: table.enabled ? 'users.disable' : 'users.enable',
  clusterId: model.clusterId,
});

async function run(): Promise<void> {
  const { enabled } = table;
  if (enabled) await model.change('users.disable', {});
  else await model.change('users.enable', { password, expectOff: true });
  ondone(!enabled);
}
</script>

{#if table.enabled}
  <ChangeForm title={w('offTitle')} intro={w('offText')} action={w('offDo')} danger {write} {run} {onclose} />
{:else}
  <ChangeForm
    title={w('onTitle')}
    intro={w('onText')}
    action={w('onDo')}
    validate={() => {
      touched = true;
      return isPassword(password);
    }}
    {write}
    {run}
    {onclose}
  >
    <p data-testid="access-who">{others === 0 ? w('onNobody') : w('onUsers', { n: others })}</p>
    <p>{w('onRoot')}</p>
    <div data-autofocus>
      <TextField
        bind:value={password}
        label={w('password')}
        type="password"
        hint={w('passwordNote')}
        error={touched && !isPassword(password) ? w('errPassword') : null}
        testid="root-password"
      />
    </div>
  </ChangeForm>
{/if}
