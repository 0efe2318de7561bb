<script lang="ts">
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { UserTable } from '#contract/users/users.ts';
import { useMessages } from '#lib/context.ts';
import { grantedTo, isRoot, ROOT } from '#lib/permissions.ts';
import KeySpace from './KeySpace.svelte';
import type { KeyMap } from './key-map.svelte.ts';
import { usersMessages } from './messages.ts';
import PermissionList from './PermissionList.svelte';
import type { Chosen } from './users-model.svelte.ts';

interface Props {
  table: UserTable;
  chosen: Chosen;
  mayChange: boolean;
  map: KeyMap;
  onedit: () => void;
  onpassword: () => void;
  onremove: () => void;
}

/** Shows the permissions of the selected user or role. */
const { table, chosen, mayChange, map, onedit, onpassword, onremove }: Props = $props();
const w = useMessages(usersMessages);
const isUser = $derived(chosen.kind === 'user');
const isAll = $derived(isUser ? isRoot(chosen.name, table) : chosen.name === ROOT);
const granted = $derived.by(() => {
  if (isUser) return grantedTo(chosen.name, table);
  const permissions = table.roles.find(({ name }) => name === chosen.name)?.permissions ?? [];
  return permissions.map((permission) => ({ permission, role: chosen.name }));
});
const items = $derived<MenuItem[]>([
  ...(isUser
    ? [{ id: 'password', label: w('setPassword'), icon: 'key' as const, run: onpassword }]
    : []),
  { id: 'remove', label: w('remove'), icon: 'trash', danger: true, run: onremove },
]);
let open = $state(false);
let anchor: HTMLButtonElement | undefined = $state();
</script>

<section data-testid="holder">
  <div class="section-head">
    <h2>{w(isUser ? 'whatMay' : 'whatRole', { name: chosen.name })}</h2>
    {#if mayChange}
      <div class="acts">
        {#if isUser || chosen.name !== ROOT}
          <Button size="sm" onclick={onedit} testid="holder-edit">
            {isUser ? w('editRoles') : w('editRole')}
          </Button>
        {/if}
        <IconButton
          bind:element={anchor}
          icon="more"
          size="sm"
          label={w('actions', { name: chosen.name })}
          haspopup="menu"
          expanded={open}
          testid="holder-more"
          onclick={() => (open = !open)}
        />
        <Menu
          {open}
          {anchor}
          align="end"
          label={w('actions', { name: chosen.name })}
          {items}
          onclose={() => (open = false)}
        />
      </div>
    {/if}
  </div>
  {#if isAll}<p>{w('mayAll')}</p>{:else}<PermissionList {granted} withRole={isUser} />{/if}
  {#if map.folders.length > 0}<KeySpace name={chosen.name} {map} {granted} {isAll} />{/if}
</section>

<style>
  section {
    padding: var(--s-4) var(--gutter) var(--s-5);
  }
  h2 {
    font-size: var(--text-lg);
    overflow-wrap: anywhere;
    white-space: normal !important;
  }
</style>
