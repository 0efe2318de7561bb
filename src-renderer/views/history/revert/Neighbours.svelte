<!-- Says what may belong to the same accident, but is not selected. -->
<script lang="ts">
import { getAbortSignal } from 'svelte';
import { type ContractClient, errorText } from '#api/client.ts';
import ChangeKind from '#components/changes/ChangeKind.svelte';
import KeyName from '#components/KeyName.svelte';
import { Latest } from '#components/values/latest.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { historyMessages } from '../messages.ts';
import { findNeighbours } from './neighbours.ts';
import type { RevisionTarget } from './revert-run.svelte.ts';

interface Props {
  client: ContractClient;
  clusterId: string;
  target: RevisionTarget;
}

const { client, clusterId, target }: Props = $props();
const w = useMessages(historyMessages);

const neighbours = new Latest(() => findNeighbours(client, clusterId, target, getAbortSignal()));
</script>

{#if target.cutAt}<p class="t-warn" data-testid="revert-cut">{w('runCut', { revision: target.cutAt })}</p>{/if}
{#if target.isNet}<p class="t-warn" data-testid="revert-net">{w('mayLackNet')}</p>{/if}
{#if neighbours.error !== undefined}
  <p class="t-warn" data-testid="revert-neighbours-unknown">{w('neighboursUnknown', { error: errorText(neighbours.error) })}</p>
{:else if neighbours.value === undefined}
  <p class="dim" role="status" data-testid="revert-counting">{w('neighboursReading')}</p>
{:else if neighbours.value.length > 0}
  <section data-testid="revert-neighbours">
    <p>{w('neighbours')}</p>
    <ul class="sm">
      {#each neighbours.value as { side, entry, count } (side)}
        {@const [first] = entry.changes}
        {@const name = displayBytes(first?.key ?? new Uint8Array())}
        <li data-side={side}>
          <span class="dim">{w(`neighbour_${side}`)}</span>
          <span>{#if first}<ChangeKind kind={first.kind} />{/if}</span>
          <span title={name}><KeyName shown={name} /></span>
          <span class="faint">{count > 1 ? `${w('andMore', { n: count - 1 })} · ` : ''}{w('atRevision', { revision: entry.revision })}</span>
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: auto auto minmax(0, 1fr) auto;
    align-items: center;
    gap: 2px var(--s-3);
    margin-top: var(--s-1);
    white-space: nowrap;
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: center;
  }
</style>
