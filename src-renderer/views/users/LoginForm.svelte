<script lang="ts">
import { untrack } from 'svelte';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages, useT } from '#lib/context.ts';
import { usersMessages } from './messages.ts';
import { isPassword } from './password-rule.ts';
import type { UsersModel } from './users-model.svelte.ts';

interface Props {
  model: UsersModel;
  /** The initial user name: the previous user, or the most likely one. */
  user?: string | undefined;
  /** Known user names, offered as suggestions. */
  others?: readonly string[];
  onclose?: () => void;
}

const { model, user = '', others = [], onclose }: Props = $props();
const t = useT();
const w = useMessages(usersMessages);
let name = $state(untrack(() => user));
let password = $state('');
let touched = $state(false);
let running = $state(false);
let failure = $state('');

async function submit(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  touched = true;
  if (name.trim() === '' || !isPassword(password) || running) return;
  running = true;
  failure = '';
  try {
    await model.change('users.logIn', { name: name.trim(), password });
    onclose?.();
  } catch (error) {
    failure = errorText(error);
  } finally {
    running = false;
  }
}
</script>

<form onsubmit={submit} data-testid="login">
  <TextField
    bind:value={name}
    label={w('name')}
    width="240px"
    options={others}
    error={touched && name.trim() === '' ? w('errName') : null}
    testid="login-name"
  />
  <div data-autofocus={user === '' ? undefined : ''}>
    <TextField
      bind:value={password}
      label={w('password')}
      type="password"
      width="240px"
      error={touched && !isPassword(password) ? w('errPassword') : null}
      testid="login-password"
    />
  </div>
  {#if failure !== ''}<p class="t-danger" role="alert">{failure}</p>{/if}
  <div class="acts">
    <Button type="submit" variant="primary" busy={running} busyLabel={w('logIn')}>{w('logIn')}</Button>
    {#if onclose}<Button kbd="Esc" onclick={onclose}>{t('common.cancel')}</Button>{/if}
  </div>
</form>

<style>
  form {
    display: grid;
    gap: var(--s-3);
  }
  .acts {
    display: flex;
    gap: var(--s-2);
  }
</style>
