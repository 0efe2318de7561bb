<script lang="ts">
import type { ClusterOverview, NodeView } from '../../../src-main/contract/overview/overview.ts';
import { useMessages } from '../../lib/context.ts';
import { formatBytes, formatInteger } from '../../lib/format.ts';
import { overviewMessages } from './messages.ts';

interface Props {
  overview: ClusterOverview;
  node: NodeView;
}

/** Details of a single node that the node table has no columns for. */
const { overview, node }: Props = $props();
const w = useMessages(overviewMessages);

const formatCount = (value: number | null) => (value === null ? null : formatInteger(value));
const facts = $derived(
  [
    // The node table already shows the version of a remote member.
    { id: 'version', label: w('factVersion'), value: node.process && node.version },
    { id: 'pid', label: w('factProcess'), value: node.process?.pid?.toString() ?? null },
    { id: 'revision', label: w('factRevision'), value: formatCount(overview.revision) },
    { id: 'applied', label: w('factApplied'), value: formatCount(node.appliedIndex) },
    {
      id: 'inUse',
      label: w('factInUse'),
      value: node.dbSizeInUseBytes === null ? null : formatBytes(node.dbSizeInUseBytes),
    },
    {
      id: 'peers',
      label: w('factPeers'),
      value: node.peerUrl?.replace(/^https?:\/\//, '') ?? null,
    },
    { id: 'memberId', label: w('factId'), value: node.memberId },
  ].filter(({ value }) => value !== null),
);
</script>

{#if facts.length > 0}
  <dl data-testid="node-facts">
    {#each facts as { id, label, value } (id)}
      <div>
        <dt>{label}</dt>
        <dd class={{ mono: id === 'peers' || id === 'memberId' }}>{value}</dd>
      </div>
    {/each}
  </dl>
{/if}

<style>
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s-2) var(--s-8);
    padding: var(--s-3) var(--gutter);
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  dt {
    font-size: var(--text-xs);
    line-height: var(--lh-xs);
    color: var(--fg-3);
  }
</style>
