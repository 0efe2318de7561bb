<script lang="ts">
// The fields of a role that is created together with a user: one prefix, named after the user.

import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import type { Right } from '#contract/users/rights.ts';
import { useMessages } from '#lib/context.ts';
import { usersMessages } from './messages.ts';

interface Props {
  name: string;
  right: Right;
  prefix: string;
  error: string | null;
}

let { name, right = $bindable(), prefix = $bindable(), error }: Props = $props();
const w = useMessages(usersMessages);
const CHOICES = ['read', 'both'] as const;
const hint = $derived.by(() => {
  if (prefix.endsWith('*')) return w('noWildcard');
  return name === '' ? undefined : w('inlineRoleName', { name });
});
</script>

<div class="row">
  <Select
    bind:value={right}
    label={w('right')}
    options={CHOICES.map((value) => ({ value, label: w(`right_${value}`) }))}
    testid="user-role-right"
  />
  <TextField
    bind:value={prefix}
    label={w('prefix')}
    mono
    {error}
    {hint}
    testid="user-role-prefix"
  />
</div>

<style>
  .row {
    display: grid;
    grid-template-columns: 156px minmax(0, 1fr);
    align-items: start;
    gap: var(--s-2);
  }
</style>
