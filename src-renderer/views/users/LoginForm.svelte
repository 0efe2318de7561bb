<script lang="ts">
import { onDestroy, untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import type { ClusterAccess } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import TextField from '#components/controls/TextField.svelte';
import { useMessages, useT } from '#lib/context.ts';
import { usersMessages } from './messages.ts';
import { isPassword } from './password-rule.ts';

interface Props extends ClusterAccess {
  /** The initial user name: the previous user, or the most likely one. */
  user?: string | undefined;
  /** Known user names, offered as suggestions. */
  others?: readonly string[];
  /** Called after a successful login, before `onclose`. */
  ondone?: () => void;
  onclose?: () => void;
}

const { client, clusterId, user = '', others = [], ondone, onclose }: Props = $props();
const t = useT();
const w = useMessages(usersMessages);
let name = $state(untrack(() => user));
let password = $state('');
let touched = $state(false);
const call = new Call();
let isOpen = true;
onDestroy(() => (isOpen = false));

async function submit(event: SubmitEvent): Promise<void> {
  event.preventDefault();
  touched = true;
  const login = { clusterId, name: name.trim(), password };
  if (login.name === '' || !isPassword(password)) return;
  const write = { action: 'users.logIn', clusterId, subject: login.name } as const;
  const { ok } = await call.write(write, () => client.call('users.logIn', login));
  if (!ok || !isOpen) return;
  ondone?.();
  onclose?.();
}
</script>

<form class="vstack gap-3" onsubmit={submit} data-testid="login">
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
  {#if call.error !== null}<p class="t-danger" role="alert" {@attach call.shown}>{call.errorText}</p>{/if}
  <div class="flex-row">
    <Button type="submit" variant="primary" busy={call.isRunning} busyLabel={w('logIn')}>{w('logIn')}</Button>
    {#if onclose}<Button kbd="Esc" onclick={onclose}>{t('common.cancel')}</Button>{/if}
  </div>
</form>
