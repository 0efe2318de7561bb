<script lang="ts">
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Select from '#components/controls/Select.svelte';
import TextField from '#components/controls/TextField.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import { PRODUCT_NAMES } from '#contract/clusters/store-address.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { SideName } from '#contract/compare/compare.ts';
import { displayText } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { compareMessages } from './messages.ts';
import { type CompareRequest, revisionText, type SideForm } from './request.ts';

interface Props {
  /** Identifies the route. Unlike the request, it stays the same when the default second cluster changes. */
  route: string;
  request: CompareRequest;
  clusters: readonly ClusterSummary[];
  onchoose: (left: SideForm, right: SideForm) => void;
}

const { route, request, clusters, onchoose }: Props = $props();
const app = useApp();
const w = useMessages(compareMessages);

/** The edited sides, which apply only to the route that they started from. */
const draft = useKeptState('sides', { of: '', form: null as Record<SideName, SideForm> | null });
const requested = $derived({ left: request.left, right: request.right });
const form = $derived((draft.of === route && draft.form) || requested);
const isComplete = $derived(form.right.clusterId !== '');
const options = $derived(
  clusters.map((cluster) => {
    const name = displayText(cluster.name);
    if (cluster.product !== undefined) {
      const product = PRODUCT_NAMES[cluster.product];
      return { value: cluster.id, label: w('storeOption', { name, product }) };
    }
    return {
      value: cluster.id,
      label: can(cluster, 'snapshot') ? w('snapshotOption', { name }) : name,
    };
  }),
);

function hasHistory(clusterId: string): boolean {
  return clusters.every((cluster) => cluster.id !== clusterId || can(cluster, 'history'));
}

/** While the prefixes are equal, typing the first changes both. */
function edit(side: SideName, change: Partial<SideForm>): void {
  const { prefix } = change;
  const isLinked =
    side === 'left' && prefix !== undefined && form.left.prefix === form.right.prefix;
  const right = isLinked ? { ...form.right, prefix } : form.right;
  draft.form = { ...form, right, [side]: { ...form[side], ...change } };
  draft.of = route;
}

function submit(first: SideForm, second: SideForm): void {
  const [from, to] = [revisionText(first.revision), revisionText(second.revision)];
  if (from === null || to === null) {
    app.toasts.failed(w('notRevision'));
    return;
  }
  draft.form = null;
  onchoose({ ...first, revision: from }, { ...second, revision: to });
}

function onsubmit(event: SubmitEvent): void {
  event.preventDefault();
  submit(form.left, form.right);
}
</script>

{#snippet fields(side: SideName)}
  <div class="side" role="group" aria-label={w(side)}>
    <span class="sm faint nowrap">{w(side === 'left' ? 'compare' : 'with')}</span>
    <Select
      value={form[side].clusterId}
      label={w('cluster')}
      hideLabel
      {options}
      placeholder={w('chooseCluster')}
      width="100%"
      testid="compare-{side}-cluster"
      onchange={(clusterId) => edit(side, hasHistory(clusterId) ? { clusterId } : { clusterId, revision: '' })}
    />
    <TextField
      value={form[side].prefix}
      label={w(request.isKey ? 'key' : 'prefix')}
      hideLabel
      mono
      placeholder={w('allKeys')}
      testid="compare-{side}-prefix"
      oninput={(prefix) => edit(side, { prefix })}
    />
    {#if hasHistory(form[side].clusterId)}
      <TextField
        value={form[side].revision}
        label={w('revision')}
        hideLabel
        placeholder={w('revision')}
        testid="compare-{side}-revision"
        oninput={(revision) => edit(side, { revision })}
      />
    {/if}
  </div>
{/snippet}

<form class="sides hstack" {onsubmit}>
  <div class="both grow">{@render fields('left')}{@render fields('right')}</div>
  <IconButton icon="swap" label={w('swap')} disabled={!isComplete} testid="compare-swap" onclick={() => submit(form.right, form.left)} />
  <Button type="submit" variant={request.isReady ? 'default' : 'primary'} disabled={!isComplete} testid="compare-run">{w('compare')}</Button>
</form>

<style>
  .sides {
    flex: none;
    padding: 6px var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
  .both {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 600px), 1fr));
    gap: var(--s-1) var(--s-5);
  }
  .side {
    display: grid;
    grid-template-columns: 3.5rem minmax(0, 1fr) minmax(0, 2fr) 96px;
    align-items: center;
    gap: var(--s-2);
  }
</style>
