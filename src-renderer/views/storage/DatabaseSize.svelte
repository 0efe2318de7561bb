<script lang="ts">
import Button from '#components/controls/Button.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { storageMessages } from './messages.ts';

const { view }: { view: StorageView } = $props();
const app = useApp();
const w = useMessages(storageMessages);

const bytes = $derived(Math.max(0, ...view.members.map(({ dbSizeBytes }) => dbSizeBytes)));
</script>

<section aria-labelledby="storage-database" data-testid="storage-database">
  <div class="section-head">
    <h2 id="storage-database">{w('database')}</h2>
    <span class="note">{w('databaseNote')}</span>
    <div class="acts">
      <Button variant="quiet" size="sm" onclick={() => app.navigate('database')}>{w('databaseTables')}</Button>
    </div>
  </div>
  {#if view.members.length > 0}
    <p class="big"><b data-testid="storage-size">{formatBytes(bytes)}</b></p>
  {/if}
</section>

<style>
  .big b {
    font-size: var(--text-xl);
    line-height: var(--lh-xl);
    font-weight: var(--weight-strong);
  }
</style>
