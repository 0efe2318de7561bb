<script lang="ts">
import Button from '#components/Button.svelte';
import IconButton from '#components/IconButton.svelte';
import Menu, { type MenuItem } from '#components/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { overviewMessages } from '../messages.ts';
import type { NodeAction, NodeActions } from '../node-actions.svelte.ts';
import { nodeMenu } from '../node-menu.ts';
import { recoveryAction } from '../node-state.ts';
import { outageSummary } from '../outage.ts';
import { isAlive } from '../overview-model.ts';
import MemberLine from './MemberLine.svelte';
import { memberMenu } from './member-menu.ts';
import type { MembersModel } from './members-model.svelte.ts';
import { membersMessages } from './messages.ts';
import type { Row } from './rows.ts';

interface Props {
  rows: readonly Row[];
  overview: ClusterOverview;
  actions: NodeActions;
  model: MembersModel;
  /** The reason why membership changes are disabled, if they are. */
  refusal: string | null;
}

const { rows, overview, actions, model, refusal }: Props = $props();
const app = useApp();
const w = useMessages(membersMessages);
const view = useMessages(overviewMessages);

const BUSY_LABELS = {
  check: 'busyCheck',
  start: 'busyStart',
  stop: 'busyStop',
  kill: 'busyKill',
  restart: 'busyRestart',
  pause: 'busyPause',
  resume: 'busyResume',
} as const;

let menuOf = $state<string | null>(null);
let anchor = $state<HTMLElement>();

const isOnDatabase = $derived(can(overview.cluster, 'database'));
const chosen = $derived(rows.find(({ node }) => node.name === menuOf) ?? null);
const impact = $derived.by(() => {
  if (chosen === null || chosen.node.process === null || !isAlive(chosen.node)) return null;
  const { name } = chosen.node;
  return outageSummary(actions.outageOf(overview, name), name, app.i18n);
});

function menuItems(row: Row): MenuItem[] {
  const own = row.node.process === null ? [] : nodeMenu(row.node, actions, app);
  return [...own, ...memberMenu(row, { cluster: overview.cluster, model, refusal }, app.i18n)];
}

function openMenu(event: MouseEvent, name: string): void {
  anchor = event.currentTarget as HTMLElement;
  menuOf = name;
}

function bringBack({ currentTarget }: MouseEvent, action: NodeAction, name: string): void {
  // This button disappears once the node is up, so the focus moves to the menu button next to it.
  const next = (currentTarget as HTMLElement).nextElementSibling;
  if (next instanceof HTMLElement) next.focus();
  void actions.request(action, name);
}
</script>

<div class="frame">
  <div class="tbl" class:shared={isOnDatabase} role="table" aria-label={w('title')} data-testid="nodes">
    <div class="tr th" role="row">
      <span role="columnheader">{w('colName')}</span>
      <span role="columnheader">{isOnDatabase ? w('colDatabase') : w('colRole')}</span>
      <span role="columnheader">{w('colAddress')}</span>
      <span role="columnheader" class="version">{w('colVersion')}</span>
      {#if !isOnDatabase}
        <span role="columnheader" class="lag num" title={w('lagTitle')}>{w('colLag')}</span>
        <span role="columnheader" class="size num">{w('colSize')}</span>
      {/if}
      <span role="columnheader" class="state">{w('colState')}</span>
      <span role="columnheader"><span class="sr-only">{w('colActions')}</span></span>
    </div>
    {#each rows as row (row.node.name)}
      {@const { name, role, isLearner, isWorking, process } = row.node}
      {@const back = recoveryAction(row.node)}
      {@const running = actions.running.get(name)}
      <div
        class="tr"
        role="row"
        data-testid="node-{name}"
        data-role={role}
        data-learner={isLearner}
        data-working={isWorking}
        data-state={process?.state}
      >
        <MemberLine {row} {overview} />
        <div role="cell" class="acts">
          {#if running !== undefined || back !== null}
            {@const action = back ?? 'start'}
            <Button
              size="sm"
              busy={running !== undefined}
              label={running === undefined ? `${view(action)} ${name}` : undefined}
              testid="start-{name}"
              onclick={(event) => bringBack(event, action, name)}
            >{view(running === undefined ? action : BUSY_LABELS[running])}</Button>
          {/if}
          {#if menuItems(row).length > 0}
            <IconButton
              size="sm"
              icon="more"
              label={w('actions', { name })}
              haspopup="menu"
              expanded={menuOf === name}
              testid="node-menu-{name}"
              onclick={(event) => openMenu(event, name)}
            />
          {/if}
        </div>
      </div>
    {/each}
  </div>
</div>
<Menu
  open={chosen !== null}
  {anchor}
  label={w('actions', { name: menuOf ?? '' })}
  items={chosen === null ? [] : menuItems(chosen)}
  note={impact}
  align="end"
  testid="node-menu"
  onclose={() => {
    menuOf = null;
  }}
/>

<style>
  .frame {
    display: grid;
    min-width: 0;
    container: members / inline-size;
  }
  .tbl {
    --name: minmax(156px, 1.5fr);
    --address: minmax(148px, 1.5fr);
    --state: minmax(100px, 1.3fr);
    grid-template-columns: var(--name) auto var(--address) auto auto auto var(--state) auto;
    grid-template-rows: 28px;
    grid-auto-rows: auto;
    align-content: stretch;
  }
  .tbl.shared {
    grid-template-columns: var(--name) auto var(--address) auto var(--state) auto;
  }
  .tr {
    column-gap: var(--s-3);
    line-height: 18px;
  }
  .tr:not(.th) {
    min-height: 44px;
    padding-block: var(--s-1);
  }
  .tr:last-child {
    border-bottom: 0;
  }
  .tr > :global(.lag) {
    min-width: 36px;
  }
  .tr > :global(.state) {
    padding-left: var(--s-3);
  }
  .acts {
    display: flex;
    justify-content: flex-end;
    gap: var(--s-1);
    overflow: visible;
  }
  @container members (min-width: 1100px) {
    .tr {
      column-gap: var(--s-12);
    }
  }
  /* The state also reports a lag that matters. */
  @container members (max-width: 810px) {
    .tbl {
      grid-template-columns: var(--name) auto var(--address) auto auto var(--state) auto;
    }
    .tr > :global(.lag) {
      display: none;
    }
  }
  @container members (max-width: 730px) {
    .tbl,
    .tbl.shared {
      grid-template-columns: minmax(84px, 1.2fr) auto minmax(72px, 1.3fr) minmax(72px, 1.2fr) auto;
    }
    .tr > :global(:is(.version, .size)) {
      display: none;
    }
    .tr > :global(.state) {
      padding-left: 0;
    }
  }
</style>
