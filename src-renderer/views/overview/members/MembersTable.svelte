<script lang="ts">
import Button from '#components/controls/Button.svelte';
import IconButton from '#components/controls/IconButton.svelte';
import Menu, { type MenuItem } from '#components/overlays/Menu.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { overviewMessages } from '../messages.ts';
import type { NodeAction, NodeActions } from '../node-actions.svelte.ts';
import { nodeMenu } from '../node-menu.ts';
import { recoveryAction } from '../node-state.ts';
import { outageSummary } from '../outage.ts';
import { isAlive } from '../overview-model.ts';
import MemberDetails from './MemberDetails.svelte';
import MemberRows from './MemberRows.svelte';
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
  isReadOnly: boolean;
}

const { rows, overview, actions, model, refusal, isReadOnly }: Props = $props();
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
let detailsOf = $state<string | null>(null);
let anchor = $state<HTMLElement>();

const chosen = $derived(rows.find(({ node }) => node.name === menuOf) ?? null);
const detailed = $derived(rows.find(({ node }) => node.name === detailsOf) ?? null);
const impact = $derived.by(() => {
  if (chosen === null || chosen.node.process === null || !isAlive(chosen.node)) return null;
  const { name } = chosen.node;
  return outageSummary(actions.outageOf(overview, name), name, app.i18n);
});

function menuItems(row: Row): MenuItem[] {
  const own = row.node.process === null ? [] : nodeMenu(row.node, actions, app, isReadOnly);
  const run = (): void => {
    detailsOf = row.node.name;
  };
  return [
    { id: 'details', label: w('details'), icon: 'info', run },
    ...own,
    ...memberMenu(row, { cluster: overview.cluster, model, rows, refusal }, app.i18n),
  ];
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

{#snippet buttons(row: Row)}
  {@const { name } = row.node}
  {@const back = recoveryAction(row.node)}
  {@const running = actions.running.get(name)}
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
  <IconButton
    size="sm"
    icon="more"
    label={w('actions', { name })}
    haspopup="menu"
    expanded={menuOf === name}
    testid="node-menu-{name}"
    onclick={(event) => openMenu(event, name)}
  />
{/snippet}

<MemberRows {rows} {overview} {buttons} />
{#if detailed !== null}
  <MemberDetails row={detailed} {overview} {anchor} onclose={() => (detailsOf = null)} />
{/if}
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
