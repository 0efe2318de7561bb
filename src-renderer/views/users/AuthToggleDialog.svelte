<script lang="ts">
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
  ondone: () => void;
  onclose: () => void;
}

/** Explains the effect of enabling or disabling authentication, and applies it after confirmation. */
const { model, table, ondone, onclose }: Props = $props();
const w = useMessages(usersMessages);
let password = $state('');
let touched = $state(false);
const others = $derived(table.users.filter(({ name }) => name !== ROOT).length);

async function run(): Promise<void> {
  if (table.enabled) await model.change('users.disable', {});
  else await model.change('users.enable', { password, expectOff: true });
  ondone();
}
</script>

{#if table.enabled}
  <ChangeForm title={w('offTitle')} intro={w('offText')} action={w('offDo')} danger {run} {onclose} />
{:else}
  <ChangeForm
    title={w('onTitle')}
    intro={w('onText')}
    action={w('onDo')}
    validate={() => {
      touched = true;
      return isPassword(password);
    }}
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
