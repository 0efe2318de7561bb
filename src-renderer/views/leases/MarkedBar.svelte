<script lang="ts">
import { Call } from '#api/call.svelte.ts';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Notice from '#components/Notice.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import type { LeasesModel } from './leases-model.svelte.ts';
import { leasesMessages } from './messages.ts';
import { keysText, omissionText } from './summary.ts';

interface Props {
  model: LeasesModel;
  onrevoke: (ids: readonly string[]) => void;
}

const { model, onrevoke }: Props = $props();
const app = useApp();
const w = useMessages(leasesMessages);
const call = new Call();

const table = $derived(model.table);
const markedKeys = $derived(
  table.markedItems.reduce((sum, item) => sum + (item.row.keyCount ?? 0), 0),
);
const areRead = $derived(table.markedItems.every((item) => item.row.keyCount !== null));
const hiddenCount = $derived.by(() => {
  const listed = table.filter === 'ended' ? [] : table.visible;
  return table.marked.size - listed.filter(({ row }) => table.marked.has(row.id)).length;
});

async function renewMarked(): Promise<void> {
  const ids = [...table.marked];
  const write = { action: 'leases.renew', clusterId: model.clusterId } as const;
  const result = await call.write(write, () => model.renewAll(ids));
  if (result.ok) app.toasts.done(w('actionRenewMany', { n: ids.length }));
}
</script>

{#if table.omission !== null}<Notice tone="warn" testid="leases-omission">{omissionText(table, w)}</Notice>{/if}
<div class="foot-bar" data-testid="leases-marked">
  <span class="med">{w('marked', { n: table.marked.size })}</span>
  {#if hiddenCount > 0}<span class="t-warn" data-testid="leases-hidden">{w('markedHidden', { n: hiddenCount })}</span>{/if}
  <span class="faint grow">
    {areRead ? w('markedKeys', { count: keysText(markedKeys, w) }) : ''}
  </span>
  <Button variant="quiet" size="sm" busy={call.isRunning} onclick={() => void renewMarked()}>
    {w('renewOnce')}
  </Button>
  <Button variant="danger" size="sm" onclick={() => onrevoke([...table.marked])}>
    {w('revoke')}
  </Button>
  <IconButton
    icon="close"
    size="sm"
    label={w('clearMarks')}
    onclick={() => table.clearMarks()}
  />
</div>
