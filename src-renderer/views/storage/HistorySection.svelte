<script lang="ts">
import Button from '#components/controls/Button.svelte';
import type { StorageView } from '#contract/storage/view.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger } from '#lib/format.ts';
import { readableRevisions } from './compaction/compact-plan.ts';
import { storageMessages } from './messages.ts';
import { storageToolMessages } from './tool-messages.ts';

interface Props {
  view: StorageView;
  disabledReason: string;
  onauto: () => void;
}

const { view, disabledReason, onauto }: Props = $props();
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

<section aria-labelledby="storage-history" data-testid="storage-history">
  <div class="section-head"><h2 id="storage-history">{w('history')}</h2></div>
  <dl>
    {#each figures as { id, label, value } (id)}
      <div>
        <dt>{label}</dt>
        <dd data-testid="storage-{id}">
          {id === 'compacted' && value === 0 ? w('compactedNever') : formatInteger(value)}
        </dd>
      </div>
    {/each}
    <div>
      <dt>{t('autoTitle')}</dt>
      <dd class="auto" data-testid="auto-compaction">
        <span title={view.autoCompaction === null ? t('autoUnknownTitle') : undefined}>{auto}</span>
        {#if view.autoCompaction !== null}
          <Button
            size="sm"
            variant="quiet"
            haspopup="dialog"
            disabled={disabledReason !== ''}
            title={disabledReason}
            label={t('autoChangeLabel')}
            testid="auto-change"
            onclick={onauto}>{t('autoChange')}</Button>
        {/if}
      </dd>
    </div>
  </dl>
</section>

<style>
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2) var(--s-8);
    font-size: var(--text-sm);
  }
  dt {
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
  dd {
    line-height: 18px;
  }
  .auto {
    display: flex;
    align-items: center;
    gap: var(--s-1);
    height: 18px;
  }
</style>
