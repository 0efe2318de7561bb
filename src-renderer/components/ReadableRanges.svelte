<script lang="ts">
import { onMount } from 'svelte';
import type { UserTable } from '#contract/users/users.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useT } from '#lib/context.ts';
import { readableBy } from '#lib/permissions.ts';
import Button from './controls/Button.svelte';

interface Props {
  users: () => Promise<UserTable>;
  /** Receives the key as display text. `isPrefix` is false for a single key. */
  onchoose: (key: string, isPrefix: boolean) => void;
}

/** Lists the ranges that a restricted user can read. etcd lets users read their own roles. */
const { users, onchoose }: Props = $props();
const t = useT();
let ranges = $state.raw<ReturnType<typeof readableBy>>([]);

onMount(async () => {
  // An anonymous client has no roles to list, so the user must type a prefix.
  const table = await users().catch(() => null);
  if (table?.me != null) ranges = readableBy(table.me, table);
});
</script>

{#if ranges.length > 0}
  <div>
    <p class="sm faint">{t('common.readable')}</p>
    <ul data-testid="keys-readable">
      {#each ranges as { key, isPrefix }}
        {@const name = displayBytes(key)}
        <li><Button onclick={() => onchoose(name, isPrefix)}><span class="mono">{name}</span></Button></li>
      {/each}
    </ul>
  </div>
{/if}

<style>
  div {
    width: 100%;
  }
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2);
    margin: var(--s-2) 0;
  }
</style>
