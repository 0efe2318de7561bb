<script lang="ts">
import { readableRevisions } from '#common/storage/reclaim.ts';
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { storageMessages } from '../messages.ts';
import { storageToolMessages } from '../tool-messages.ts';

const { view }: { view: StorageView } = $props();
const w = useMessages(storageMessages);
const t = useMessages(storageToolMessages);
const auto = $derived.by(() => {
  if (view.autoCompaction === null) return t('autoUnknown');
  const { setting } = view.autoCompaction;
  if (setting === null) return t('autoOff');
  return setting.mode === 'periodic'
    ? t('autoKeepsTime', { time: setting.retention })
    : t('autoKeepsCount', { count: setting.retention });
});
/** Omits unknown values, such as those of a stopped cluster. */
const figures = $derived(
  [
    { id: 'revision', label: w('revisionNow'), value: view.revision || null },
    { id: 'compacted', label: w('compactedTo'), value: view.compactRevision },
    { id: 'readable', label: w('readable'), value: readableRevisions(view) },
    { id: 'keys', label: w('keysLive'), value: view.keyCount },
  ].flatMap(({ value, ...rest }) => (value === null ? [] : { ...rest, value })),
);
</script>

<dl class="sm" data-testid="storage-history">
  {#each figures as { id, label, value } (id)}
    <div>
      <dt class="xs faint">{label}</dt>
      <dd data-testid="storage-{id}">
        {id === 'compacted' && value === 0 ? w('compactedNever') : formatInteger(value)}
      </dd>
    </div>
  {/each}
  <div class="auto">
    <dt class="xs faint">{t('autoTitle')}</dt>
    <dd data-testid="auto-compaction" title={view.autoCompaction === null ? t('autoUnknownTitle') : undefined}>{auto}</dd>
  </div>
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(3, auto);
    gap: var(--s-1) var(--s-4);
    margin-bottom: var(--s-4);
  }
  .auto {
    grid-column: span 2;
  }
</style>
