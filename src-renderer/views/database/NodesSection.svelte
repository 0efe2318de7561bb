<script lang="ts">
import { localize } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import { formatRate } from '#components/plots/samples.ts';
import RoleMark from '#components/RoleMark.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { DatabaseNodeView, DatabaseView } from '#contract/database/database.ts';
import { useMessages } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
import type { DatabaseModel } from './database-model.svelte.ts';
import { databaseMessages } from './messages.ts';
import { ratesNow } from './rates.ts';

interface Props {
  view: DatabaseView;
  model: DatabaseModel;
  /** Whether Raftdeck runs the nodes, and so can add and remove them. */
  canManage: boolean;
  isStopped: boolean;
}

const { view, model, canManage, isStopped }: Props = $props();
const w = useMessages(databaseMessages);

const REACH = { silent: 'stateSilent', unseen: 'stateUnseen', refuses: 'stateRefuses' } as const;

function stateOf({ role, reach }: DatabaseNodeView): string {
  if (reach !== 'answers') return w(REACH[reach]);
  return w(role === 'waiting' ? 'stateWaiting' : 'stateServing');
}

function connectionsOf({ connections }: DatabaseNodeView): string {
  if (connections === null) return '';
  const { busy, idle, waiting } = connections;
  const figures = { busy, open: busy + idle, waiting };
  return waiting > 0 ? w('queued', figures) : w('inUse', figures);
}

const rows = $derived(
  view.nodes.map((node) => ({
    ...node,
    now: node.connections && ratesNow(model.samples, node.name),
  })),
);

const columns: Columns<(typeof rows)[number]> = $derived([
  { label: w('colNode'), kind: 'name', width: grow(88), cell: nameCell },
  {
    label: w('colAddress'),
    width: grow(120, 1.4),
    class: 'mono',
    value: (node) => node.clientUrl.replace(/^https?:\/\//, ''),
    title: (node) => node.clientUrl,
  },
  {
    label: w('colState'),
    width: grow(96, 1.2),
    value: stateOf,
    class: ({ role, reach }) => ({
      't-warn': !isStopped && (role === 'waiting' || reach === 'silent'),
    }),
    title: (node) => localize(node.error ?? ''),
  },
  numeric(w('colCommits'), ({ now }) => now?.commitsPerS, { format: formatRate }),
  numeric(w('colChanges'), ({ now }) => now?.changes, { format: formatRate }),
  numeric(w('time'), ({ now }) => now?.commitMs, { format: formatLatency }),
  numeric(w('colWait'), ({ now }) => now?.waitMs, {
    format: formatLatency,
    hint: w('colWaitTitle'),
    hideBelow: 900,
  }),
  numeric(w('colRaces'), (node) => node.lostRaces, { hint: w('colRacesTitle') }),
  numeric(w('colConnections'), connectionsOf, { hint: w('colConnectionsTitle'), hideBelow: 900 }),
  canManage && { label: w('colActions'), kind: 'actions', cell: removeButton },
]);
</script>

{#snippet nameCell(node: DatabaseNodeView)}
  <RoleMark role={node.role} label="" muted={isStopped} />
  <span class="med ell">{node.name}</span>
{/snippet}

{#snippet removeButton(node: DatabaseNodeView)}
  {#if node.ownId !== null && view.nodes.length > 1}
    <IconButton
      size="sm"
      icon="trash"
      label={w('remove', { node: node.name })}
      testid="database-remove-{node.name}"
      onclick={() => (model.pendingRemoval = node)}
    />
  {/if}
{/snippet}

<section aria-labelledby="database-nodes">
  <div class="section-head mb-0 inset">
    <h2 id="database-nodes">{w('nodes')}</h2>
    <span class="note">{w('nodesNote')}</span>
    {#if canManage}
      <div class="acts">
        <Button
          size="sm"
          icon="plus"
          busy={model.busy === 'add'}
          busyLabel={w('adding')}
          disabled={isStopped || model.busy !== null}
          title={isStopped ? w('statusStopped') : undefined}
          testid="database-add"
          onclick={() => void model.addNode()}>{w('addNode')}</Button>
      </div>
    {/if}
  </div>
  <Table
    label={w('nodes')}
    {columns}
    {rows}
    key={({ name }) => name}
    rowAttributes={({ name }) => ({ 'data-testid': `database-node-${name}` })}
  />
</section>

<style>
  section {
    padding-top: var(--s-4);
  }
</style>
