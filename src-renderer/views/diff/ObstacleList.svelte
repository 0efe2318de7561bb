<!-- Lists what a copy from ZooKeeper or Consul cannot carry over. -->
<script lang="ts">
import type { StoreProduct } from '../../../src-main/contract/clusters/store-address.ts';
import { OBSTACLE_KINDS, type Obstacles } from '../../../src-main/contract/diff/obstacles.ts';
import Meter from '../../components/Meter.svelte';
import TruncatedKey from '../../components/TruncatedKey.svelte';
import { displayBytes } from '../../lib/bytes.ts';
import { useMessages } from '../../lib/context.ts';
import { diffMessages } from './messages.ts';
import { obstacleMessages } from './store-messages.ts';

const { obstacles, product }: { obstacles: Obstacles | null; product: StoreProduct } = $props();
const w = useMessages(obstacleMessages);
const viewMessages = useMessages(diffMessages);

const found = $derived(
  OBSTACLE_KINDS.flatMap((kind) => {
    const keys = obstacles?.found[kind];
    return keys === undefined ? [] : { kind, ...keys };
  }),
);
</script>

<section aria-label={w('obstacles')} data-testid="copy-obstacles">
  {#if !obstacles?.isDone}
    <p class="sm dim">{w('checking')}</p>
    <Meter value={obstacles?.total ? obstacles.looked / obstacles.total : 0} label={w('checking')} tone="plain" />
  {:else}
    <p class="med">{w(found.length === 0 ? 'noObstacles' : 'obstacles')}</p>
    {#each found as { kind, count, sample } (kind)}
      <details class="sm" data-testid="obstacle-{kind}">
        <summary><b class="med">{w(kind, { n: count })}</b> <span class="dim">{w(`${kind}Text`)}</span></summary>
        <ul class="mono">
          {#each sample as key, i (i)}<li><TruncatedKey shown={displayBytes(key)} /></li>{/each}
          {#if count > sample.length}<li class="faint">{viewMessages('andMore', { n: count - sample.length })}</li>{/if}
        </ul>
      </details>
    {/each}
    {#if product === 'consul'}<p class="sm dim">{w('consulHides')}</p>{/if}
  {/if}
</section>

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s-1);
  }
  summary {
    min-height: 24px;
    padding-left: var(--s-3);
    text-indent: calc(-1 * var(--s-3));
    cursor: pointer;
  }
  b {
    margin-right: var(--s-1);
  }
  ul {
    margin: 0;
    padding: 0 0 var(--s-1) var(--s-3);
    list-style: none;
  }
</style>
