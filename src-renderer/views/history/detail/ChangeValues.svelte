<!-- The values of one key before and after a change. -->
<script lang="ts">
import { type ClusterAccess, errorText } from '#api/client.ts';
import Notice from '#components/Notice.svelte';
import ValueDiff from '#components/values/ValueDiff.svelte';
import type { ChangedValues } from '#contract/history/history.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';

interface Props extends ClusterAccess {
  key: Uint8Array;
  /** Both are undefined while the values are read. */
  values: ChangedValues | undefined;
  error: unknown;
}

const { client, clusterId, key, values, error }: Props = $props();
const w = useMessages(historyMessages);

const before = $derived(values?.before ? { clusterId, key, value: values.before } : null);
const after = $derived(values?.after ? { clusterId, key, value: values.after } : null);
</script>

{#if error !== undefined}
  <Notice tone="warn" testid="history-values-failed">{errorText(error)}</Notice>
{:else if before !== null || after !== null}
  <div class="values">
    <ValueDiff {client} {before} {after} label={w('values')} hasCounts={false} testid="history-values" />
  </div>
{:else if values !== undefined}
  <p class="sm dim inset-2">{w('leaseOnly')}</p>
{/if}

<style>
  .values {
    display: flex;
    flex: 1;
    min-height: 96px;
  }
</style>
