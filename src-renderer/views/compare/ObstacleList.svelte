<!-- Finds and lists what a copy from ZooKeeper or Consul cannot carry over. -->
<script lang="ts">
import { type ContractClient, errorText } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import KeyName from '#components/KeyName.svelte';
import Meter from '#components/Meter.svelte';
import Notice from '#components/Notice.svelte';
import type { StoreProduct } from '#contract/clusters/store-address.ts';
import type { SideName } from '#contract/compare/compare.ts';
import { OBSTACLE_KINDS } from '#contract/compare/obstacles.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { useMessages } from '#lib/context.ts';
import { parseScope } from '#lib/scope-param.ts';
import { compareMessages } from './messages.ts';
import type { CompareRequest } from './request.ts';
import { obstacleMessages } from './store-messages.ts';

interface Props {
  client: ContractClient;
  request: CompareRequest;
  /** The side that is copied. */
  from: SideName;
  product: StoreProduct;
  /** True once the list is complete. */
  isChecked: boolean;
}

let { client, request, from, product, isChecked = $bindable() }: Props = $props();
const w = useMessages(obstacleMessages);
const viewMessages = useMessages(compareMessages);

// The check depends only on the source, so another destination does not start it again.
const { clusterId, prefix } = $derived(request[from]);
const isKey = $derived(request.isKey);
const within = $derived(from === 'left' ? request.within : '');
const check = new Task<'compare.obstacles'>();
const { latest: obstacles, error } = $derived(check);
$effect(() => {
  const key = typedBytes(prefix);
  const whole: BulkScope = isKey ? { kind: 'keys', keys: [key] } : { kind: 'prefix', prefix: key };
  const input = { clusterId, scope: parseScope(within) ?? whole };
  isChecked = false;
  check.run(client, 'compare.obstacles', input, {
    onLatest: ({ isDone }) => {
      isChecked = isDone;
    },
  });
  return () => check.cancel();
});

const found = $derived(
  OBSTACLE_KINDS.flatMap((kind) => {
    const keys = obstacles?.found[kind];
    return keys === undefined ? [] : { kind, ...keys };
  }),
);
</script>

<section class="vstack gap-1" aria-label={w('obstacles')} data-testid="copy-obstacles">
  {#if error}
    <Notice tone="danger">{errorText(error)}</Notice>
  {:else if !obstacles?.isDone}
    <p class="sm dim">{w('checking')}</p>
    <Meter value={obstacles?.total ? obstacles.scanned / obstacles.total : 0} label={w('checking')} tone="plain" />
  {:else}
    <p class="med">{w(found.length === 0 ? 'noObstacles' : 'obstacles')}</p>
    {#each found as { kind, count, sample } (kind)}
      <details class="sm" data-testid="obstacle-{kind}">
        <summary><b class="med mr-1">{w(kind, { n: count })}</b> <span class="dim">{w(`${kind}Text`)}</span></summary>
        <ul class="mono">
          {#each sample as key, i (i)}<li><KeyName shown={displayBytes(key)} /></li>{/each}
          {#if count > sample.length}<li class="faint">{viewMessages('andMore', { n: count - sample.length })}</li>{/if}
        </ul>
      </details>
    {/each}
    {#if product === 'consul'}<p class="sm dim">{w('consulHides')}</p>{/if}
  {/if}
</section>

<style>
  summary {
    min-height: 24px;
    padding-left: var(--s-3);
    text-indent: calc(-1 * var(--s-3));
  }
  ul {
    padding: 0 0 var(--s-1) var(--s-3);
  }
</style>
