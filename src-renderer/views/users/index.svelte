<script lang="ts">
import { onDestroy, untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import { errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import MoreButton from '#components/controls/MoreButton.svelte';
import NewPassword from '#components/controls/NewPassword.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Notice from '#components/Notice.svelte';
import Dialog from '#components/overlays/Dialog.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import ReadFailure from '#components/ReadFailure.svelte';
import Skeleton from '#components/Skeleton.svelte';
import Updating from '#components/Updating.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { UserTable } from '#contract/users/users.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import { hasOutage } from '#lib/outage.svelte.ts';
import type { ViewProps } from '#lib/view.ts';
import { useLastContent } from '#lib/workspace/last-content.svelte.ts';
import { useRouteParams, useScroll } from '#lib/workspace/view-state.svelte.ts';
import AuthToggleDialog from './AuthToggleDialog.svelte';
import KeyAccess from './KeyAccess.svelte';
import { KeyMap } from './key-map.svelte.ts';
import LoginForm from './LoginForm.svelte';
import { usersMessages } from './messages.ts';
import PermissionsPane from './PermissionsPane.svelte';
import { isPassword } from './password-rule.ts';
import RoleForm from './RoleForm.svelte';
import UserForm from './UserForm.svelte';
import { usersFrame } from './users-frame.ts';
import { type Chosen, canSwitchToRoot, UsersModel } from './users-model.svelte.ts';

const { cluster, overview, client }: ViewProps = $props();
const app = useApp();
const t = useT();
const w = useMessages(usersMessages);
const listScroll = useScroll('list');
const detailScroll = useScroll('detail');
const model = untrack(() => new UsersModel(client, cluster.id));
const access = useAccess();
const map = untrack(() => new KeyMap(client, cluster.id));
const last = useLastContent(
  'table',
  () => cluster,
  () => (model.hasResponded ? model.table : undefined),
);
const isUpdating = $derived(last !== null && !model.hasResponded);

type Open = 'switch' | 'newUser' | 'newRole' | 'edit' | 'password' | 'remove' | 'logIn' | null;
let open = $state<Open>(null);
/** The user or role that the open dialog acts on, even if the list changes meanwhile. */
let subject = $state.raw<Chosen | null>(null);
/** The table as it was when the dialog opened. A refresh must not change what a dialog does. */
let tableAtOpen = $state.raw<UserTable | null>(null);
let password = $state('');
let passwordFields = $state<NewPassword>();
let selection = $state.raw<Chosen | null>(null);
let checkedKey = $state('');
/** The dialog that opens once the table has been updated. */
let awaited = $state.raw<{ dialog: Open; target: Chosen | null } | null>(null);

const table = $derived(last !== null && isUpdating ? last.content : model.table);
const all = $derived<Chosen[]>([
  ...(table?.users ?? []).map(({ name }) => ({ kind: 'user' as const, name })),
  ...(table?.roles ?? []).map(({ name }) => ({ kind: 'role' as const, name })),
]);
const isSame = (a: Chosen, b: Chosen | null) => a.kind === b?.kind && a.name === b.name;
/** Users cannot be read without quorum, so the view shows an error instead of waiting. */
const mayChange = $derived(table !== null && !table.isPartial && !cluster.readOnly);
const canSecure = $derived(can(cluster, 'processes') && !cluster.certificates && !cluster.readOnly);
const others = $derived(
  (table?.users ?? []).map(({ name }) => name).filter((name) => name !== table?.me),
);
const canSwitchUser = $derived(table?.enabled === true && (table.isPartial || others.length > 0));
/** Falls back to the first entry if nothing is selected or the selection was deleted. */
const chosen = $derived(all.find((one) => isSame(one, selection)) ?? all[0] ?? null);

useRouteParams({
  read: () => ({ key: checkedKey, ...(selection && { [selection.kind]: selection.name }) }),
  apply: ({ user, role, key = '' }) => {
    checkedKey = key;
    if (user !== undefined) selection = { kind: 'user', name: user };
    else selection = role === undefined ? null : { kind: 'role', name: role };
  },
  steps: ['user', 'role'],
});

$effect(() => {
  const now = cluster;
  untrack(() => model.reloadIfChanged(now) && void map.read());
});

$effect(() => {
  const revision = overview?.revision ?? 0;
  // The map lists all keys, which would be denied again after every write.
  if (table !== null && access.canReadPrefix(new Uint8Array()))
    untrack(() => map.refreshForRevision(revision));
});
$effect(() => {
  if (awaited === null || isUpdating) return;
  const { dialog, target } = awaited;
  awaited = null;
  const hasTarget = target === null || all.some((one) => isSame(one, target));
  if (table !== null && hasTarget) untrack(() => openDialog(dialog, target));
});
onDestroy(() => {
  map.dispose();
  model.dispose();
});

/** A dialog never starts from the table of an earlier visit, so it waits for the update. */
function openDialog(dialog: Open, target: Chosen | null = chosen): void {
  if (isUpdating) {
    awaited = { dialog, target };
    return;
  }
  subject = target;
  tableAtOpen = table;
  open = dialog;
}

/** Restarts the open form from the current table, or closes it if its subject is gone. */
function reload(): void {
  if (all.some((one) => isSame(one, subject))) tableAtOpen = table;
  else close();
}

function close(): void {
  open = null;
  password = '';
}

function listRareActions(): MenuItem[] {
  const logIn: MenuItem = {
    id: 'users-login',
    label: w('logInAs'),
    icon: 'user',
    run: () => openDialog('logIn'),
  };
  const toggle: MenuItem = {
    id: 'access-switch',
    label: w(table?.enabled ? 'switchOff' : 'switchOn'),
    icon: table?.enabled ? 'shieldOff' : 'shield',
    run: () => openDialog('switch'),
  };
  return canSwitchUser ? [logIn, toggle] : [toggle];
}

function switchToRoot(): void {
  const write = { action: 'users.switchToRoot', clusterId: cluster.id } as const;
  void new Call().write(write, () => model.change('users.switchToRoot', {}));
}

function about({ kind, name }: Chosen): string {
  if (kind === 'role') {
    return w('roleUsers', {
      n: table?.users.filter(({ roles }) => roles.includes(name)).length ?? 0,
    });
  }
  const roles = table?.users.find((user) => user.name === name)?.roles ?? [];
  if (roles.includes('root')) return w('everything');
  return roles.length === 0 ? w('noRoles') : roles.join(', ');
}

async function setPassword(name: string): Promise<void> {
  await model.change('users.setPassword', { name, password });
  app.toasts.done(w('donePassword', { name }));
}

function removalOf(kind: Chosen['kind']): 'users.remove' | 'users.removeRole' {
  return kind === 'user' ? 'users.remove' : 'users.removeRole';
}

async function remove({ kind, name }: Chosen): Promise<void> {
  await model.change(removalOf(kind), { name });
  app.toasts.done(w('doneRemoved', { name }));
}

function saved(one: Chosen, message: 'doneUser' | 'doneRoles' | 'doneRole'): void {
  selection = one;
  app.toasts.done(w(message, { name: one.name }));
}
</script>

<svelte:window onfocus={() => model.refresh()} />

<div class="view" data-testid="view-users">
  <header class="view-head">
    <h1>{w('title')}</h1>
    <p class="say ell" role="status" data-testid="users-sentence">
      {#if table !== null}
        {table.enabled ? w('summaryOn') : w('summaryOff')}
        {#if table.me !== null}{w('summaryMe', { name: table.me })}{/if}
        {#if table.isPartial}{w('summaryPartial')}{/if}
        {#if cluster.readOnly}{t('cluster.readOnlyWhy')}.{/if}
      {/if}
    </p>
    <Updating atMs={last !== null && isUpdating ? last.atMs : null} />
    <div class="acts">
      {#if canSwitchToRoot(cluster) && !model.isStopped}
        <Button testid="users-root" onclick={switchToRoot}>{w('switchToRoot')}</Button>
      {/if}
      {#if table !== null}
        {#if mayChange}
          <Button testid="role-new" onclick={() => openDialog('newRole')}>{w('newRole')}</Button>
          <Button variant="primary" testid="user-new" onclick={() => openDialog('newUser')}>{w('newUser')}</Button>
          <MoreButton items={listRareActions} testid="users-more" />
        {:else if canSwitchUser}
          <Button testid="users-login" onclick={() => openDialog('logIn')}>{w('logInAs')}</Button>
        {/if}
      {/if}
    </div>
  </header>
  {#if canSecure}
    <Notice>
      {w('notSecure')}
      {#snippet action()}
        <Button size="sm" icon="shield" testid="users-secure" onclick={() => app.secureCluster(cluster.id)}>{w('secure')}</Button>
      {/snippet}
    </Notice>
  {/if}
  {#if model.isStopped}
    <EmptyState title={w('stoppedTitle')} text={w('stoppedText')} testid="users-stopped">
      <Button onclick={() => app.navigate('overview')}>{t('outage.openOverview')}</Button>
    </EmptyState>
  {:else if model.needsLogin}
    <EmptyState title={t('login.required')} text={w('logInText')} testid="users-wants-login">
      <LoginForm {client} clusterId={cluster.id} ondone={() => void model.read()} />
      {#if can(cluster, 'processes') && cluster.certificates === undefined}
        <p class="sm faint" data-testid="login-owner">{w('logInOwner')}</p>
      {/if}
    </EmptyState>
  {:else if table === null && (model.problem !== null || hasOutage(cluster))}
    <ReadFailure title={w('failed')} text={errorText(model.problem)} onretry={() => void model.read()} />
  {:else if table === null}
    <Skeleton rows={4} columns={['160px', '320px']} />
  {:else if chosen === null}
    <EmptyState title={w('noUsers')} text={w('noUsersText')} testid="users-empty" />
  {:else}
    <div class="panes fill-height">
      <nav {@attach listScroll.attach} aria-label={w('title')}>
        {#each ['user', 'role'] as const as kind (kind)}
          <h2 class="xs faint">{w(kind === 'user' ? 'users' : 'roles')}</h2>
          {#each all.filter((one) => one.kind === kind) as one (one.name)}
            <button
              type="button"
              class="row-button"
              class:on={isSame(one, chosen)}
              aria-current={isSame(one, chosen)}
              data-testid="{kind}-row"
              onclick={() => (selection = one)}
            >
              <b class="ell med">{one.name}</b>
              <span class="xs faint ell">{about(one)}</span>
            </button>
          {/each}
        {/each}
      </nav>
      <div class="main" {@attach detailScroll.attach}>
        <PermissionsPane
          {table}
          {chosen}
          {mayChange}
          {map}
          onedit={() => openDialog('edit')}
          onpassword={() => openDialog('password')}
          onremove={() => openDialog('remove')}
        />
        {#if !table.isPartial}<KeyAccess {table} bind:typed={checkedKey} />{/if}
      </div>
    </div>
  {/if}
</div>

{#if tableAtOpen !== null}
  {#if open === 'switch'}
    <AuthToggleDialog
      {model}
      table={tableAtOpen}
      ondone={(isEnabled) => app.toasts.done(w(isEnabled ? 'doneOn' : 'doneOff'))}
      onclose={close}
    />
  {:else if open === 'newUser' || (open === 'edit' && subject?.kind === 'user')}
    <UserForm
      {model}
      table={tableAtOpen}
      user={open === 'edit' ? (subject?.name ?? null) : null}
      ondone={(name, isNew) => saved({ kind: 'user', name }, isNew ? 'doneUser' : 'doneRoles')}
      onclose={close}
    />
  {:else if open === 'newRole' || (open === 'edit' && subject?.kind === 'role')}
    {#key tableAtOpen}
      <RoleForm
        {model}
        table={tableAtOpen}
        role={open === 'edit' ? (subject?.name ?? null) : null}
        ondone={(name) => saved({ kind: 'role', name }, 'doneRole')}
        onreload={reload}
        onclose={close}
      />
    {/key}
  {:else if open === 'logIn'}
    <Dialog open title={w('logIn')} intro={w('logInText')} testid="users-dialog" onclose={close}>
      <LoginForm
        {client}
        clusterId={cluster.id}
        ondone={() => void model.read()}
        {others}
        user={others.find((name) => subject?.kind === 'user' && subject.name === name)}
        onclose={close}
      />
    </Dialog>
  {:else if open === 'password' && subject !== null}
    {@const { name } = subject}
    <FormDialog
      {...usersFrame(w)}
      title={w('passwordTitle', { name })}
      intro={w(tableAtOpen.enabled ? 'passwordEffect' : 'passwordRecreates', { name })}
      submitLabel={w('save')}
      validate={() => passwordFields?.validate() === true}
      write={{ action: 'users.setPassword', clusterId: cluster.id, subject: name }}
      submit={() => setPassword(name)}
      onclose={close}
    >
      <div data-autofocus>
        <NewPassword
          bind:this={passwordFields}
          bind:value={password}
          error={isPassword(password) ? null : w('errPassword')}
          testid="user-password"
        />
      </div>
    </FormDialog>
  {:else if open === 'remove' && subject !== null}
    {@const one = subject}
    {@const { kind, name } = one}
    <FormDialog
      {...usersFrame(w)}
      title={w(kind === 'user' ? 'removeUser' : 'removeRole', { name })}
      intro={kind === 'user'
        ? w('removeUserText', { name })
        : w('removeRoleText', {
            n: (table ?? tableAtOpen).users.filter(({ roles }) => roles.includes(name)).length,
          })}
      submitLabel={w('removeDo')}
      danger
      write={{ action: removalOf(kind), clusterId: cluster.id, subject: name }}
      submit={() => remove(one)}
      onclose={close}
    >
      {#if kind === 'user' && name === tableAtOpen.me && name !== 'root'}
        <p class="t-warn" data-testid="own-user">{w('ownUser', { name })}</p>
      {/if}
    </FormDialog>
  {/if}
{/if}

<style>
  .panes {
    display: grid;
    grid-template-columns: 204px minmax(0, 1fr);
  }
  .panes > * {
    overflow: auto;
  }
  nav {
    padding: var(--s-2);
    border-right: 1px solid var(--line-1);
  }
  nav h2 {
    padding: var(--s-2) var(--s-3) var(--s-1);
  }
  nav button {
    display: grid;
    padding: 4px var(--s-3);
    border-radius: var(--r-2);
  }
  nav button.on {
    background: var(--accent-soft);
  }
  /* The authentication status must not be truncated, so it gets its own line below the actions. */
  @container pane (max-width: 820px) {
    .view-head {
      flex-wrap: wrap;
      padding-block: var(--s-1);
      row-gap: 0;
    }
    .view-head .say {
      flex-basis: 100%;
      order: 1;
    }
  }
  @container pane (max-width: 620px) {
    .panes {
      grid-template-columns: 160px minmax(0, 1fr);
    }
  }
</style>
