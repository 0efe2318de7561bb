<!-- Names the client that wrote or deleted a key. It shows nothing unless the request was recorded. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { clientText } from '#common/clients/wording.ts';
import type { Author } from '#contract/clients/rows.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { Polled } from '#lib/poll.svelte.ts';
import { authorMessages } from './messages.ts';

interface Props extends ClusterAccess {
  /** The revision of a change, or a deleted key in display form. */
  change: number | string;
  isDeletion: boolean;
}

const { client, clusterId, change, isDeletion }: Props = $props();
const app = useApp();
const w = useMessages(authorMessages);

/** The record of a request arrives a moment after its change. */
const POLL_MS = 1_500;

const author = new Polled(
  POLL_MS,
  () => change,
  (of) =>
    typeof of === 'number'
      ? client.call('clients.authorOf', { clusterId, revision: of })
      : client.call('clients.deleterOf', { clusterId, key: typedBytes(of) }),
);

function labelOf({ method, client: by }: Author): string {
  if (method === 'LeaseExpired') return w(by ? 'leaseExpiredOf' : 'leaseExpired');
  if (method === 'TtlExpired') return w(by ? 'ttlExpiredOf' : 'ttlExpired');
  if (by === null) return '';
  return w(method === 'LeaseRevoke' ? 'revokedBy' : isDeletion ? 'deletedBy' : 'writtenBy');
}
</script>

{#if author.value !== null && labelOf(author.value) !== ''}
  {@const { client: by, atMs, revision, isResponseLost } = author.value}
  <p class="sm dim text-break w-full" data-testid="change-author">
    {labelOf(author.value)}
    {#if by}
      <button type="button" class="link" onclick={() => app.navigate('clients', { client: by.id })}>{clientText(by)}</button>
    {/if}
    {#if typeof change === 'string'}{w('when', { time: formatClock(atMs), revision })}{/if}
    {#if isResponseLost}<span class="t-warn">{w('responseLost')}</span>{/if}
  </p>
{/if}

<style>
  .link {
    text-decoration: underline;
  }
</style>
