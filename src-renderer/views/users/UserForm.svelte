<script lang="ts">
import { untrack } from 'svelte';
import Checkbox from '#components/controls/Checkbox.svelte';
import NewPassword from '#components/controls/NewPassword.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { Right } from '#contract/users/rights.ts';
import type { UserTable } from '#contract/users/users.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { allow, grantedTo, permissionFor, ROOT } from '#lib/permissions.ts';
import InlineRole from './InlineRole.svelte';
import { usersMessages } from './messages.ts';
import PermissionList from './PermissionList.svelte';
import { isPassword } from './password-rule.ts';
import { usersFrame } from './users-frame.ts';
import type { UsersModel } from './users-model.svelte.ts';

interface Props {
  model: UsersModel;
  /** The table that the form starts from. Only the user's changes to it are saved. */
  table: UserTable;
  /** The user whose roles are edited, or null to create a user. */
  user: string | null;
  ondone: (name: string, isNew: boolean) => void;
  onclose: () => void;
}

const { model, table, user, ondone, onclose }: Props = $props();
const w = useMessages(usersMessages);
const before = untrack(() => table.users.find(({ name }) => name === user)?.roles ?? []);

/** The root role can be granted before it exists. */
const choices = untrack(() => [...new Set([ROOT, ...table.roles.map((role) => role.name)])]);

let name = $state('');
let password = $state('');
let passwordFields = $state<NewPassword>();
let hasPassword = $state(true);
let roles = $state.raw<readonly string[]>(before);
const isSame = $derived(
  user !== null && roles.length === before.length && roles.every((role) => before.includes(role)),
);
let touched = $state(false);
const isTaken = $derived(table.users.some((other) => other.name === name.trim()));
const nameError = $derived(name.trim() === '' ? w('errName') : isTaken ? w('errNameTaken') : null);
const granted = untrack(() => (user === null ? [] : grantedTo(user, table)));
const kept = $derived(
  granted.filter(({ role }) => roles.includes(role)).map(({ permission }) => permission),
);
const lost = $derived(
  roles.includes(ROOT) ? [] : granted.filter(({ permission }) => !allow(kept, permission)),
);
const losesOwnRoot = $derived(
  user !== null && user === table.me && before.includes(ROOT) && !roles.includes(ROOT),
);

let addsRole = $state(false);
let right = $state<Right>('read');
let prefix = $state('');
/** The role that an earlier attempt created before creating the user failed. */
let createdRole = $state<string | null>(null);
const roleName = $derived.by(() => {
  const base = name.trim();
  let free = base;
  for (let n = 2; choices.includes(free); n++) free = `${base}-${n}`;
  return createdRole ?? free;
});
const prefixError = $derived(addsRole && prefix === '' ? w('errPrefix') : null);

function validate(): boolean {
  touched = true;
  if (user !== null) return true;
  return passwordFields?.validate() === true && (nameError ?? prefixError) === null;
}

async function saveRole(): Promise<string> {
  const permissions = [permissionFor('prefix', typedBytes(prefix), new Uint8Array(), right)];
  const mustBeNew = createdRole === null ? { seen: null } : {};
  const role = roleName;
  await model.change('users.setRole', { name: role, permissions, ...mustBeNew });
  createdRole = role;
  return role;
}

async function submit(): Promise<void> {
  const isNew = user === null;
  const given = { name: user ?? name.trim(), roles: [...roles] };
  if (isNew) {
    if (addsRole) given.roles.push(await saveRole());
    await model.change('users.add', { ...given, password: hasPassword ? password : null });
  } else await model.change('users.setRoles', { ...given, seen: before });
  ondone(given.name, isNew);
}
</script>

<FormDialog
  {...usersFrame(w)}
  title={user === null ? w('newUser') : w('rolesTitle', { name: user })}
  submitLabel={w('save')}
  {validate}
  unchanged={isSame}
  write={{
    action: user === null ? 'users.add' : 'users.setRoles',
    clusterId: model.clusterId,
    subject: user ?? name.trim(),
  }}
  {submit}
  {onclose}
>
  {#if user === null}
    <div data-autofocus>
      <TextField bind:value={name} label={w('name')} error={touched ? nameError : null} testid="user-name" />
    </div>
    <NewPassword
      bind:this={passwordFields}
      bind:value={password}
      disabled={!hasPassword}
      error={isPassword(password) ? null : w('errPassword')}
      testid="user-password"
    />
    <Checkbox checked={!hasPassword} onchange={(checked) => (hasPassword = !checked)}>
      {w('noPassword')}
    </Checkbox>
  {/if}
  <fieldset>
    <legend class="field-label">{w('roles')}</legend>
    {#each choices as role}
      <Checkbox
        checked={roles.includes(role)}
        testid="role-{role}"
        onchange={(checked) => {
          roles = checked ? [...roles, role] : roles.filter((other) => other !== role);
        }}>{role}{role === ROOT ? ` (${w('everything')})` : ''}</Checkbox>
    {/each}
  </fieldset>
  {#if user === null}
    <Checkbox bind:checked={addsRole} testid="user-adds-role">{w('inlineRole')}</Checkbox>
    {#if addsRole}
      <InlineRole name={roleName} bind:right bind:prefix error={touched ? prefixError : null} />
    {/if}
  {:else if choices.length === 1}
    <p class="sm dim">{w('onlyRoot')}</p>
  {/if}
  {#if losesOwnRoot}<p class="t-warn" data-testid="own-user">{w('ownUser', { name: user ?? '' })}</p>{/if}
  {#if lost.length > 0}
    <div data-testid="user-loses">
      <p class="t-warn">{w('losesUser', { name: user ?? '' })}</p>
      <PermissionList granted={lost} withRole />
    </div>
  {/if}
</FormDialog>

<style>
  fieldset {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2) var(--s-4);
  }
</style>
