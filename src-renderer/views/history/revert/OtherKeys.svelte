<!-- Counts the keys of a revision that the filter or the role keeps out of its revert. It shows nothing if there are none. -->
<script lang="ts">
import { getAbortSignal } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import { Latest } from '#components/values/latest.svelte.ts';
import type { HistoryFilter } from '#contract/history/history.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';

interface Props {
  client: ContractClient;
  clusterId: string;
  revision: number;
  filter: HistoryFilter;
}

const { client, clusterId, revision, filter }: Props = $props();
const w = useMessages(historyMessages);
const access = useAccess();

const readsAll = $derived(access.canReadPrefix(new Uint8Array()));
const others = new Latest(async () => {
  if (filter.prefix.length === 0 && !filter.onlyDeletions)
    return { count: 0, isComplete: readsAll };
  return client.call(
    'history.otherKeys',
    { clusterId, filter, revision },
    { signal: getAbortSignal() },
  );
});
</script>

{#if others.value === undefined && others.error === undefined}
  <p class="dim" role="status" data-testid="revert-counting">{w('othersCounting')}</p>
{:else}
  {#if others.value?.count}<p class="t-warn" data-testid="revert-others">{w(filter.isKey ? 'othersBesideKey' : 'others', { n: others.value.count })}</p>{/if}
  {#if !others.value?.isComplete}<p class="t-warn" data-testid="revert-others-unknown">{w(readsAll ? 'othersUnknown' : 'othersUnreadable')}</p>{/if}
{/if}
