<script lang="ts">
import { untrack } from 'svelte';
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import FormDialog from '#components/overlays/FormDialog.svelte';
import { RIGHTS, type Right } from '#contract/users/rights.ts';
import type { UserTable } from '#contract/users/users.ts';
import { compareBytes, displayBytes, typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import {
  allow,
  permissionFor,
  RANGE_KINDS,
  type RangeKind,
  rangeKindOf,
} from '#lib/permissions.ts';
import { usersMessages } from './messages.ts';
import PermissionList from './PermissionList.svelte';
import { usersFrame } from './users-frame.ts';
import type { UsersModel } from './users-model.svelte.ts';

interface Props {
  model: UsersModel;
  /** The table that the form starts from. Only the user's changes to it are saved. */
  table: UserTable;
  /** The role to edit, or null to create one. */
  role: string | null;
  ondone: (name: string) => void;
  onreload?: (() => void) | undefined;
  onclose: () => void;
}

const { model, table, role, ondone, onreload, onclose }: Props = $props();
const w = useMessages(usersMessages);
const call = new Call();
const roles = untrack(() => table.roles);
const before = untrack(() => roles.find(({ name }) => name === role)?.permissions ?? []);

interface Row {
  id: number;
  right: Right;
  rangeKind: RangeKind;
  key: string;
  end: string;
}
let nextId = 0;
const newRow = (): Row => ({ id: nextId++, right: 'read', rangeKind: 'prefix', key: '', end: '' });

let name = $state('');
let rows = $state<Row[]>(
  before.length === 0
    ? [newRow()]
    : before.map((permission) => {
        const { right, key, rangeEnd } = permission;
        const [from, end] = [displayBytes(key), displayBytes(rangeEnd)];
        return { id: nextId++, right, rangeKind: rangeKindOf(permission), key: from, end };
      }),
);
const written = () => JSON.stringify(rows.map(({ id: _, ...row }) => row));
const first = written();
const isSame = $derived(role !== null && written() === first);
let touched = $state(false);
const isTaken = $derived(roles.some((other) => other.name === name.trim()));
const nameError = $derived(name.trim() === '' ? w('errName') : isTaken ? w('errNameTaken') : null);
const isEndWrong = ({ rangeKind, key, end }: Row) =>
  rangeKind === 'range' && compareBytes(typedBytes(key), typedBytes(end)) >= 0;
const isComplete = $derived(
  rows.every((row) => (row.rangeKind === 'all' || row.key !== '') && !isEndWrong(row)),
);
const permissions = $derived(
  rows.map(({ right, rangeKind, key, end }) =>
    permissionFor(rangeKind, typedBytes(key), typedBytes(end), right),
  ),
);
const lost = $derived(
  before.flatMap((old) => {
    const rights = RIGHTS.filter((right) => right !== 'both' && allow([old], { ...old, right }));
    const [right, other] = rights.filter((right) => !allow(permissions, { ...old, right }));
    if (right === undefined) return [];
    return [{ permission: other === undefined ? { ...old, right } : old, role: role ?? '' }];
  }),
);

function validate(): boolean {
  touched = true;
  return isComplete && (role !== null || nameError === null);
}

async function submit(): Promise<void> {
  const final = role ?? name.trim();
  await model.change('users.setRole', {
    name: final,
    permissions,
    seen: role === null ? null : before,
  });
  ondone(final);
}
</script>

{#snippet reload()}<Button size="sm" testid="users-reload" onclick={onreload}>{w('reload')}</Button>{/snippet}

<FormDialog
  {...usersFrame(w)}
  title={role === null ? w('newRole') : w('roleEditTitle', { name: role })}
  submitLabel={w('save')}
  width="720px"
  {validate}
  unchanged={isSame}
  write={{ action: 'users.setRole', clusterId: model.clusterId, subject: role ?? name.trim() }}
  {submit}
  {call}
  error={{ action: call.error?.code === 'Conflict' && onreload ? reload : undefined }}
  {onclose}
>
  {#if role === null}
    <div data-autofocus>
      <TextField bind:value={name} label={w('name')} error={touched ? nameError : null} testid="role-name" />
    </div>
  {/if}
  <fieldset>
    <legend class="field-label">{w('permissions')}</legend>
    {#each rows as row (row.id)}
      <div class="row" data-testid="role-permission">
        <Select
          bind:value={row.right}
          label={w('right')}
          hideLabel
          options={RIGHTS.map((value) => ({ value, label: w(`right_${value}`) }))}
        />
        <Select
          bind:value={row.rangeKind}
          label={w('rangeKind')}
          hideLabel
          options={RANGE_KINDS.map((value) => ({ value, label: w(`rangeKind_${value}`) }))}
          testid="role-reach"
        />
        <TextField
          bind:value={row.key}
          label={w('key')}
          hideLabel
          placeholder={w('key')}
          mono
          disabled={row.rangeKind === 'all'}
          error={touched && row.rangeKind !== 'all' && row.key === '' ? w('errKey') : null}
          hint={row.rangeKind !== 'all' && row.key.endsWith('*') ? w('noWildcard') : undefined}
          testid="role-key"
        />
        <IconButton
          icon="close"
          label={w('dropPermission')}
          onclick={() => (rows = rows.filter((other) => other !== row))}
        />
        {#if row.rangeKind === 'range'}
          <div class="end">
            <TextField
              bind:value={row.end}
              label={w('end')}
              hideLabel
              placeholder={w('end')}
              mono
              error={touched && isEndWrong(row) ? w('errEnd') : null}
              testid="role-end"
            />
          </div>
        {/if}
      </div>
    {/each}
    <Button size="sm" icon="plus" onclick={() => rows.push(newRow())}>{w('addPermission')}</Button>
  </fieldset>
  {#if lost.length > 0}
    <div data-testid="role-loses">
      <p class="t-warn">{w('loses')}</p>
      <PermissionList granted={lost} />
    </div>
  {/if}
</FormDialog>

<style>
  .row {
    display: grid;
    grid-template-columns: 156px 210px minmax(0, 1fr) auto;
    align-items: start;
    gap: var(--s-1);
    margin-bottom: var(--s-2);
  }
  .end {
    grid-column: 3;
  }
</style>
