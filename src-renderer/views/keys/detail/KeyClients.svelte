<!-- The part of the metadata line that names the watchers of the open key and its last writer, if there are any. -->
<script lang="ts">
import { type ClusterAccess, ContractCallError, errorText } from '#api/client.ts';
import { clientText } from '#common/clients/wording.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { Polled } from '#lib/poll.svelte.ts';
import { keyClientMessages } from './client-messages.ts';

interface Props extends ClusterAccess {
  /** The key in display form. */
  text: string;
  modRevision: number;
}

const { client, clusterId, text, modRevision }: Props = $props();
const app = useApp();
const w = useMessages(keyClientMessages);

const POLL_MS = 1_500;
const MAX_NAMED = 1;

const about = new Polled(
  POLL_MS,
  () => text,
  (key) => client.call('clients.ofKey', { clusterId, key: typedBytes(key), modRevision }),
);
const problem = $derived(about.value?.nodes.find((node) => node.problem !== null)?.problem);
const watchers = $derived(about.value?.watchers ?? []);
const writer = $derived(about.value?.writer ?? null);
const isUnknown = $derived(
  about.error !== null || Boolean(problem) || about.value?.nodes.length === 0,
);
const cause = $derived(problem ? ContractCallError.from(problem) : about.error);
</script>

{#snippet link(label: string, params: Record<string, string>)}
  <button type="button" class="link" onclick={() => app.navigate('clients', params)}>{label}</button>
{/snippet}

{#if watchers.length > 0 || isUnknown}
  <span class="fact" data-testid="key-watchers">
    {#if watchers.length > 0}{w('watchedBy')}{/if}
    {#each watchers.slice(0, MAX_NAMED) as one (one.id)}
      {@render link(clientText(one), { client: one.id })}
    {/each}
    {#if watchers.length > MAX_NAMED}
      <span title={watchers.map(clientText).join('\n')}>{w('more', { n: watchers.length - MAX_NAMED })}</span>
    {/if}
    {#if isUnknown}
      <span title={cause ? errorText(cause) : undefined}>{w(watchers.length > 0 ? 'maybeMore' : 'unknown')}</span>
    {/if}
  </span>
{/if}
{#if writer !== null && writer.revision >= modRevision}
  <span class="fact" title={formatClock(writer.atMs)} data-testid="key-writer">
    {w('writtenBy')}
    {@render link(clientText(writer.client), { client: writer.client.id })}
    {#if writer.isResponseLost}<span class="t-warn">{w('responseLost', { revision: writer.revision })}</span>{/if}
  </span>
{/if}
