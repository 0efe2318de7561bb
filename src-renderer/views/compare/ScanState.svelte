<script lang="ts">
// Shows a comparison that has no result: it is running, has failed or was cancelled.
import { asCallError, errorText } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import Meter from '#components/Meter.svelte';
import ReadableRanges from '#components/ReadableRanges.svelte';
import { useMessages, useT } from '#lib/context.ts';
import type { CompareModel } from './compare-model.svelte.ts';
import { compareMessages } from './messages.ts';

interface Props {
  model: CompareModel;
  /** Compares only a prefix or key that the user can read. */
  onchoose: (key: string, isPrefix: boolean) => void;
}

const { model, onchoose }: Props = $props();
const t = useT();
const w = useMessages(compareMessages);

const { read = 0, total = 0 } = $derived(model.result?.progress ?? { read: 0, total: 0 });
</script>

{#if model.error !== null || model.isCancelled}
  <EmptyState
    title={w(model.isCancelled ? 'cancelled' : 'failed')}
    text={model.error === null ? undefined : errorText(model.error)}
    testid="compare-failed"
  >
    {#if model.error !== null && asCallError(model.error).code === 'PermissionDenied'}
      <ReadableRanges omitsRanges {onchoose} />
    {/if}
    <Button onclick={() => model.refresh()}>{t('common.retry')}</Button>
  </EmptyState>
{:else}
  <EmptyState title={w('comparing')} text={w('progress', { read, total })} testid="compare-running">
    <Meter value={total === 0 ? 0 : read / total} label={w('comparing')} tone="plain" width="240px" />
    <Button onclick={() => model.cancel()}>{t('common.cancel')}</Button>
  </EmptyState>
{/if}
