<script lang="ts">
import { localize } from '#api/client.ts';
import Button from '#components/Button.svelte';
import IconButton from '#components/IconButton.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { formatRate } from '#components/samples.ts';
import type { DatabaseNodeView, DatabaseView } from '#contract/database/database.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger, formatLatency } from '#lib/format.ts';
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
  view.nodes.map((node) => {
    const now = node.connections === null ? null : ratesNow(model.samples, node.name);
    const ms = (value: number | null | undefined) => (value == null ? '' : formatLatency(value));
    return {
      node,
      isBad: !isStopped && (node.role === 'waiting' || node.reach === 'silent'),
      commits: now === null ? '' : formatRate(now.commitsPerS),
      changes: now?.changes == null ? '' : formatRate(now.changes),
      time: ms(now?.commitMs),
      wait: ms(now?.waitMs),
    };
  }),
);
</script>

<section aria-labelledby="database-nodes">
  <div class="section-head">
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
 <div class="tbl" class:local={canManage} role="table" aria-labelledby="database-nodes">
    <div class="tr th" role="row">
      <span role="columnheader">{w('colNode')}</span>
      <span role="columnheader">{w('colAddress')}</span>
      <span role="columnheader">{w('colState')}</span>
      <span role="columnheader" class="num">{w('colCommits')}</span>
      <span role="columnheader" class="num">{w('colChanges')}</span>
      <span role="columnheader" class="num">{w('colTime')}</span>
      <span role="columnheader" class="num more" title={w('colWaitTitle')}>{w('colWait')}</span>
      <span role="columnheader" class="num" title={w('colRacesTitle')}>{w('colRaces')}</span>
      <span role="columnheader" class="num more" title={w('colConnectionsTitle')}>
        {w('colConnections')}
      </span>
      {#if canManage}
        <span role="columnheader"><span class="sr-only">{w('colActions')}</span></span>
      {/if}
    </div>
    {#each rows as { node, isBad, commits, changes, time, wait } (node.name)}
      <div class="tr" role="row" data-testid="database-node-{node.name}">
        <div role="rowheader" class="name">
          <RoleMark role={node.role} label="" muted={isStopped} />
          <span class="med ell">{node.name}</span>
        </div>
        <span role="cell" class="mono" title={node.clientUrl}>
          {node.clientUrl.replace(/^https?:\/\//, '')}
        </span>
        <span role="cell" class:t-warn={isBad} title={node.error === null ? undefined : localize(node.error)}>{stateOf(node)}</span>
        <span role="cell" class="num">{commits}</span>
        <span role="cell" class="num">{changes}</span>
        <span role="cell" class="num">{time}</span>
        <span role="cell" class="num more">{wait}</span>
        <span role="cell" class="num">
          {node.lostRaces === null ? '' : formatInteger(node.lostRaces)}
        </span>
        <span role="cell" class="num more">{connectionsOf(node)}</span>
        {#if canManage}
          <span role="cell" class="act">
            {#if node.ownId !== null && view.nodes.length > 1}
              <IconButton
                size="sm"
                icon="trash"
                label={w('remove', { node: node.name })}
                testid="database-remove-{node.name}"
                onclick={() => {
                  model.pendingRemoval = node;
                }}
              />
            {/if}
          </span>
        {/if}
      </div>
    {/each}
  </div>
</section>

<style>
  section {
    padding-top: var(--s-4);
  }
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
  .tbl {
    grid-template-columns:
      minmax(88px, 1fr) minmax(120px, 1.4fr) minmax(96px, 1.2fr)
      repeat(6, auto);
  }
  .tbl.local {
    grid-template-columns:
      minmax(88px, 1fr) minmax(120px, 1.4fr) minmax(96px, 1.2fr)
      repeat(7, auto);
  }
  .tr {
    column-gap: var(--s-4);
  }
  .act {
    overflow: visible;
  }
  .name {
    display: flex;
    align-items: center;
    gap: 10px;
  }
  @container pane (max-width: 900px) {
    .more {
      display: none;
    }
    .tbl {
      grid-template-columns:
        minmax(88px, 1fr) minmax(120px, 1.4fr) minmax(96px, 1.2fr)
        repeat(4, auto);
    }
    .tbl.local {
      grid-template-columns:
        minmax(88px, 1fr) minmax(120px, 1.4fr) minmax(96px, 1.2fr)
        repeat(5, auto);
    }
  }
</style>
