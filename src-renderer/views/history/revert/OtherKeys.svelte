<!-- Counts the keys of the selected revisions that the filter or the role keeps out of its revert. It shows nothing if there are none. -->
<script lang="ts">
import { getAbortSignal } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import { Latest } from '#components/values/latest.svelte.ts';
import type { OtherKeys } from '#contract/history/history.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

interface Props {
  client: ContractClient;
  clusterId: string;
  target: RevisionTarget;
}

const { client, clusterId, target }: Props = $props();
const w = useMessages(historyMessages);
const access = useAccess();

const readsAll = $derived(access.canReadPrefix(new Uint8Array()));
const { filter, revision, selection } = $derived(target);
const isSeveral = $derived((selection?.length ?? 1) > 1);
const subject = $derived(w(isSeveral ? 'theseRevisions' : 'thisRevision'));
const others = new Latest(async (): Promise<OtherKeys> => {
  const isFiltered = filter.prefix.length > 0 || filter.onlyDeletions;
  const mayBeMove = target.verb === 'restore' && (isSeveral || selection?.[0]?.keys.length !== 1);
  const none = { count: 0, isComplete: readsAll };
  if (!isFiltered && !mayBeMove) return none;
  const input = { clusterId, filter, revision, selection };
  const found = await client.call('history.otherKeys', input, { signal: getAbortSignal() });
  return isFiltered ? found : { ...found, ...none };
});
</script>

{#if others.value === undefined && others.error === undefined}
  <p class="dim" role="status" data-testid="revert-counting">{w('othersCounting', { subject })}</p>
{:else if others.value?.count}
  {@const { count: n, isComplete } = others.value}
  <p class="t-warn" data-testid="revert-others">
    {w(isComplete ? 'others' : 'othersAtLeast', { n, subject })}
    {filter.isKey ? '' : w('othersHint')}
  </p>
{:else if !others.value?.isComplete}
  <p class="t-warn" data-testid="revert-others-unknown">{w(readsAll ? 'othersUnknown' : 'othersUnreadable', { subject })}</p>
{/if}
{#if others.value?.copies}
  {@const { count: n, folder } = others.value.copies}
  <p class="t-warn" data-testid="revert-copies">{w('copies', { n, folder: displayBytes(folder) })}</p>
{/if}
