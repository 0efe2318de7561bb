<!-- Reports the snapshots of the last run that could not be reopened. -->
<script lang="ts">
import { ContractCallError, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { displayText } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import type { AppState } from '../app-state.svelte.ts';
import { openSnapshotMessages } from './messages.ts';

const { app }: { app: AppState } = $props();
const w = useMessages(openSnapshotMessages);
const restorer = $derived(app.snapshotRestorer);
</script>

{#if restorer.lost.length > 0}
  <Notice tone="warn" testid="snapshots-lost">
    {#each restorer.lost as lost (lost)}
      <p>
        {w(`lost_${lost.reason}`, { name: displayText(lost.path) })}
        {#if lost.error}{errorText(ContractCallError.from(lost.error))}{/if}
      </p>
    {/each}
    {#snippet action()}
      <Button size="sm" onclick={() => (restorer.lost = [])}>{w('dismiss')}</Button>
    {/snippet}
  </Notice>
{/if}
