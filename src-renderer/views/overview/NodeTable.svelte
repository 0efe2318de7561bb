<script lang="ts">
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterOverview, NodeView } from '../../../src-main/contract/overview/overview.ts';
import Button from '../../components/Button.svelte';
import CopyButton from '../../components/CopyButton.svelte';
import IconButton from '../../components/IconButton.svelte';
import Menu from '../../components/Menu.svelte';
import RoleMark from '../../components/RoleMark.svelte';
import { useApp, useMessages, useT } from '../../lib/context.ts';
import { formatBytes, formatLatency } from '../../lib/format.ts';
import { overviewMessages } from './messages.ts';
import type { NodeActions } from './node-actions.svelte.ts';
import { impactOfStopping, nodeMenu } from './node-menu.ts';
import { detailText, isBad, recoveryAction, stateText } from './node-state.ts';
import { isLagging, lagOf } from './overview-model.ts';

interface Props {
  overview: ClusterOverview;
  actions: NodeActions;
}

const { overview, actions }: Props = $props();
const app = useApp();
const t = useT();
const w = useMessages(overviewMessages);

let menuOf = $state<string | null>(null);
let anchor = $state<HTMLElement>();

const managesNodes = $derived(can(overview.cluster, 'processes'));
const isStopped = $derived(overview.cluster.health === 'stopped');
const isOnDatabase = $derived(can(overview.cluster, 'database'));
const chosen = $derived(overview.nodes.find(({ name }) => name === menuOf) ?? null);
const busyLabels = {
  start: 'busyStart',
  stop: 'busyStop',
  kill: 'busyKill',
  restart: 'busyRestart',
  pause: 'busyPause',
  resume: 'busyResume',
} as const;

/** Returns no role for a remote member that is unreachable, because it may still be running in any role. */
function roleText({ role, process }: NodeView): string {
  if (isOnDatabase) {
    if (role === 'serving') return w('dbReached');
    return role === 'waiting' ? w('dbNotReached') : '';
  }
  if (process === null && (role === 'down' || role === 'unknown')) return '';
  return t(`role.${role}`);
}

function openMenu(event: MouseEvent, node: NodeView): void {
  anchor = event.currentTarget as HTMLElement;
  menuOf = node.name;
}
</script>

<div
  class="tbl nodes"
  class:remote={!managesNodes}
  class:shared={isOnDatabase}
  class:few={overview.nodes.length < 3}
  role="table"
  aria-label={w('nodesLabel')}
  data-testid="nodes"
>
  <div class="tr th" role="row">
    <span role="columnheader">{w('colNode')}</span>
    <span role="columnheader">{isOnDatabase ? w('colDatabase') : w('colRole')}</span>
    <span role="columnheader">{w('colAddress')}</span>
    {#if !isOnDatabase}<span role="columnheader" class="num">{w('colSize')}</span>{/if}
    {#if !managesNodes}<span role="columnheader" class="num">{w('colLatency')}</span>{/if}
    <span role="columnheader" class="state">{w('colState')}</span>
    {#if managesNodes}<span role="columnheader"><span class="sr-only">{w('colActions')}</span></span>{/if}
  </div>
  {#each overview.nodes as node (node.name)}
    {@const why = detailText(node, w)}
    {@const back = recoveryAction(node)}
    {@const running = actions.running.get(node.name)}
    <div
      class="tr"
      role="row"
      data-testid="node-{node.name}"
      data-role={node.role}
      data-state={node.process?.state}
    >
      <div class="name" role="rowheader">
        <RoleMark role={node.role} label="" muted={isStopped} />
        <span class="med ell" title={node.memberId ?? undefined}>{node.name}</span>
      </div>
      <span role="cell" class={['role', isStopped ? 'unknown' : node.role]}>{roleText(node)}</span>
      <span role="cell" class="address">
        <span class="mono ell" title={node.clientUrl}>{node.clientUrl.replace(/^https?:\/\//, '')}</span>
        {#if node.clientUrl !== ''}
          <CopyButton text={node.clientUrl} label={w('copyEndpoint', { endpoint: node.clientUrl })} />
        {/if}
      </span>
      {#if !isOnDatabase}
        <span
          role="cell"
          class="num"
          class:faint={node.role === 'down' || node.role === 'unknown'}
          title={node.dbSizeInUseBytes === null
            ? undefined
            : w('inUse', { size: formatBytes(node.dbSizeInUseBytes) })}
        >{node.dbSizeBytes === null ? '' : formatBytes(node.dbSizeBytes)}</span>
      {/if}
      {#if !managesNodes}
        <span role="cell" class="num">
          {node.latencyMs === null ? '' : formatLatency(node.latencyMs)}
        </span>
      {/if}
      <div role="cell" class="state">
        <div class="ell" class:t-danger={isBad(node)} title={node.process?.pid == null ? undefined : w('pid', { pid: String(node.process.pid) })}>
          {stateText(node, w, app)}
        </div>
        {#if isLagging(node, overview)}
          <div class="xs ell t-warn" title={w('behindTitle', { n: lagOf(node, overview) })}>
            {w('behind', { n: lagOf(node, overview) })}
          </div>
        {:else if why !== ''}
          <div class="faint xs ell" title={why}>{why}</div>
        {/if}
      </div>
      {#if managesNodes}
        <div role="cell" class="acts">
          {#if running !== undefined || back !== null}
            {@const action = back ?? 'start'}
            <Button
              size="sm"
              busy={running !== undefined}
              busyLabel={w(busyLabels[running ?? action])}
              label="{w(action)} {node.name}"
              testid="start-{node.name}"
              onclick={({ currentTarget }) => {
                // This button disappears once the node is up, so focus moves to the menu button next to it.
                if (currentTarget instanceof HTMLElement && currentTarget.nextElementSibling instanceof HTMLElement) {
                  currentTarget.nextElementSibling.focus();
                }
                actions.request(action, node.name, overview);
              }}>{w(action)}</Button>
          {/if}
          <IconButton
            size="sm"
            icon="more"
            label={w('nodeMenu', { node: node.name })}
            haspopup="menu"
            expanded={menuOf === node.name}
            testid="node-menu-{node.name}"
            onclick={(event) => openMenu(event, node)}
          />
        </div>
      {/if}
    </div>
  {/each}
</div>
<Menu
  open={chosen !== null}
  {anchor}
  label={w('nodeMenu', { node: menuOf ?? '' })}
  items={chosen === null ? [] : nodeMenu(chosen, overview, actions, app)}
  note={chosen === null ? null : impactOfStopping(chosen.name, overview, app)}
  align="end"
  testid="node-menu"
  onclose={() => {
    menuOf = null;
  }}
/>

<style>
  .nodes {
    grid-template-columns:
      minmax(104px, 1fr) minmax(76px, 0.8fr) minmax(150px, 1.6fr) 72px
      minmax(120px, 1.6fr) auto;
    grid-template-rows: 28px;
    grid-auto-rows: minmax(46px, 1fr);
    align-content: stretch;
    min-width: 0;
  }
  .nodes.remote {
    grid-template-columns:
      minmax(128px, 1.2fr) minmax(76px, 0.7fr) minmax(150px, 1.6fr) 72px 72px
      minmax(120px, 1.4fr);
  }
  .nodes.shared {
    grid-template-columns:
      minmax(104px, 1fr) minmax(96px, 0.8fr) minmax(150px, 1.6fr)
      minmax(120px, 1.6fr) auto;
  }
  .nodes.shared.remote {
    grid-template-columns:
      minmax(128px, 1.2fr) minmax(96px, 0.7fr) minmax(150px, 1.6fr) 72px
      minmax(120px, 1.4fr);
  }
  .tr {
    column-gap: var(--s-3);
  }
  .tr:last-child {
    border-bottom: 0;
  }
  .few {
    grid-auto-rows: 68px;
    align-content: start;
  }
  .few .tr:last-child {
    border-bottom: 1px solid var(--line-1);
  }
  .name,
  .address {
    display: flex;
    align-items: center;
    gap: 10px;
    min-width: 0;
  }
  .address {
    gap: var(--s-1);
  }
  .state {
    min-width: 0;
    padding-left: var(--s-3);
  }
  div.state {
    line-height: 17px;
  }
  .acts {
    display: flex;
    justify-content: flex-end;
    gap: var(--s-1);
    overflow: visible;
  }
  .role.leader {
    color: var(--leader);
    font-weight: var(--weight-medium);
  }
  .role.follower {
    color: var(--follower);
  }
  .role.waiting,
  .role.candidate {
    color: var(--candidate);
    font-weight: var(--weight-medium);
  }
  .role.learner {
    color: var(--learner);
  }
  .role.down {
    color: var(--down);
    font-weight: var(--weight-medium);
  }
  .role.unknown {
    color: var(--fg-3);
  }
  /* In a split pane, the state of a node matters more than its size. */
  @container pane (max-width: 620px) {
    .nodes:not(.shared) .tr > :nth-child(4) {
      display: none;
    }
    .nodes,
    .nodes.shared {
      grid-template-columns: minmax(72px, 1fr) 72px minmax(120px, 1.4fr) minmax(96px, 1.2fr) auto;
    }
    .nodes.remote,
    .nodes.shared.remote {
      grid-template-columns: minmax(96px, 1.2fr) 72px minmax(120px, 1.4fr) 64px minmax(96px, 1.2fr);
    }
  }
</style>
