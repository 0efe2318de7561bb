<!-- Warns about a write below the prefix of a Kubernetes store. It renders nothing for other writes. -->
<script lang="ts">
import { storePrefixOf, touchedPrefix } from '#common/kubernetes/store.ts';
import type { KeyOrPrefix } from '#common/users/spans.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import Notice from '../Notice.svelte';
import { kubernetesMessages } from './kubernetes-messages.ts';

interface Props {
  /** Defaults to the view's cluster. */
  cluster?: ClusterSummary | null | undefined;
  places: readonly KeyOrPrefix[];
}

const { cluster: target, places }: Props = $props();
const app = useApp();
const cluster = $derived(target ?? app.cluster);
const w = useMessages(kubernetesMessages);

const text = $derived.by((): string | null => {
  if (cluster?.kubernetes === undefined) return null;
  if (places.some(({ key }) => storePrefixOf(cluster, key) !== null)) return w('bypass');
  const ranges = places.filter(({ isPrefix }) => isPrefix).map(({ key }) => ({ prefix: key }));
  const prefix = touchedPrefix(cluster, { ranges });
  return prefix === null ? null : w('mayBypass', { prefix: displayText(prefix) });
});
</script>

{#if text !== null}
  <div class="kubernetes-warning flex-none">
    <Notice tone="warn" testid="kubernetes-write-warning">
      <b class="med">{text}</b>
      {w('bypassText')}
    </Notice>
  </div>
{/if}

<style>
  :global(dialog) .kubernetes-warning > :global(.notice) {
    padding: var(--s-2) var(--s-3);
    border-bottom: 0;
    border-radius: var(--r-1);
  }
</style>
