<!-- The clients that watch the open key, and the one that last wrote it. -->
<script lang="ts">
import { ContractCallError, type ContractClient, errorText } from '#api/client.ts';
import { clientText } from '#contract/clients/wording.ts';
import { typedBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatClock } from '#lib/format.ts';
import { Polled } from '#lib/poll.svelte.ts';
import { keyClientMessages } from './client-messages.ts';

interface Props {
  client: ContractClient;
  clusterId: string;
  /** The key in display form. */
  text: string;
  modRevision: number;
}

const { client, clusterId, text, modRevision }: Props = $props();
const app = useApp();
const w = useMessages(keyClientMessages);

const POLL_MS = 1_500;
const MAX_NAMED = 2;

const about = new Polled(
  POLL_MS,
  () => text,
  (key) => client.call('clients.ofKey', { clusterId, key: typedBytes(key) }),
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
  <button type="button" class="link ell" title={label} onclick={() => app.navigate('clients', params)}>{label}</button>
{/snippet}

<dl data-testid="key-clients">
  <div>
    <dt>{w('watchedBy')}</dt>
    <dd data-testid="key-watchers">
      {#each watchers.slice(0, MAX_NAMED) as one (one.id)}
        {@render link(clientText(one), { client: one.id })}
      {/each}
      {#if watchers.length > MAX_NAMED}<span title={watchers.map(clientText).join('\n')}>{w('more', { n: watchers.length - MAX_NAMED })}</span>{/if}
      {#if isUnknown}
        <span title={cause ? errorText(cause) : undefined}>{w(watchers.length > 0 ? 'maybeMore' : 'unknown')}</span>
      {:else if about.value !== null && watchers.length === 0}
        {w('nobody')}
      {/if}
    </dd>
  </div>
  <div>
    <dt>{w('writtenBy')}</dt>
    <dd data-testid="key-writer">
      {#if writer !== null && writer.revision >= modRevision}
        {@render link(clientText(writer.client), { client: writer.client.id })}
        <span>{formatClock(writer.atMs)}</span>
      {:else if about.value !== null}
        {@render link(w('notRecorded'), {})}
      {/if}
    </dd>
  </div>
</dl>

<style>
  /* The height does not depend on the content, so that the value does not move when the clients arrive. */
  dl {
    display: grid;
    flex: none;
    grid-template-columns: repeat(auto-fit, minmax(min(320px, 100%), 1fr));
    grid-auto-rows: 18px;
    gap: 0 var(--s-6);
    padding: 0 var(--gutter) var(--s-2);
    font-size: var(--text-sm);
    line-height: 18px;
  }
  div,
  dd {
    display: flex;
    align-items: baseline;
    gap: 0 var(--s-2);
    min-width: 0;
    white-space: nowrap;
  }
  dt {
    font-size: var(--text-xs);
    color: var(--fg-3);
  }
  /* In a short window the value needs the space. */
  @media (max-height: 560px) {
    dl {
      display: none;
    }
  }
</style>
