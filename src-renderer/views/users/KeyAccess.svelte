<script lang="ts">
import TextField from '#components/controls/TextField.svelte';
import ExactText from '#components/ExactText.svelte';
import type { UserTable } from '#contract/users/users.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { rangeKindOf, usersWithAccess } from '#lib/permissions.ts';
import { usersMessages } from './messages.ts';

let { table, typed = $bindable() }: { table: UserTable; typed: string } = $props();
const w = useMessages(usersMessages);
const matches = $derived(typed === '' ? [] : usersWithAccess(typedBytes(typed), table));
const others = $derived(table.users.length - matches.length);
</script>

<section>
  <h2>{w('who')}</h2>
  <TextField
    bind:value={typed}
    label={w('whoKey')}
    hideLabel
    icon="key"
    placeholder={w('whoHint')}
    mono
    width="420px"
    testid="who-key"
  />
  {#if typed !== ''}
    <ul aria-live="polite" data-testid="who-answers">
      {#each matches as { user, right, by } (user)}
        <li class="subgrid-row">
          <b class="med">{user}</b>
          <span>{w(`may_${right}`)}</span>
          <span class="faint">
            {#if by !== null}
              {@const rangeKind = rangeKindOf(by.permission)}
              {w('ofRole', { name: by.role })}: {w(`rangeKind_${rangeKind}`)}
              {#if rangeKind !== 'all'}
                <span class="mono"><ExactText shown={displayBytes(by.permission.key)} /></span>
              {/if}
            {/if}
          </span>
        </li>
      {/each}
    </ul>
    {#if matches.length === 0}
      <p class="sm faint mt-2">{w('whoNone')}</p>
    {:else if others > 0}
      <p class="sm faint mt-2">{w('whoNobody', { n: others })}</p>
    {/if}
  {/if}
</section>

<style>
  section {
    padding: var(--s-5) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  h2 {
    margin-bottom: var(--s-2);
    font-size: var(--text-lg);
    font-weight: var(--weight-strong);
  }
  ul {
    display: grid;
    grid-template-columns: fit-content(30%) fit-content(40%) minmax(0, 1fr);
    column-gap: var(--s-5);
    margin-top: var(--s-2);
    font-size: var(--text-sm);
  }
  li {
    padding: 5px 0;
    border-bottom: 1px solid var(--line-1);
    overflow-wrap: anywhere;
  }
</style>
