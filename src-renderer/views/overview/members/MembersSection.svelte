<script lang="ts">
import type { ComponentProps } from 'svelte';
import { errorText } from '#api/client.ts';
import { divergenceOf } from '#common/members/divergence.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ShellText } from '#lib/code/command.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { poll } from '#lib/poll.ts';
import ChangeDialog from './ChangeDialog.svelte';
import MembersTable from './MembersTable.svelte';
import type { Proposal } from './members-model.svelte.ts';
import { membersMessages } from './messages.ts';
import { membershipKey, rowsOf } from './rows.ts';
import StartMemberDialog from './StartMemberDialog.svelte';
import { membersSummary } from './summary.ts';
import Topology from './Topology.svelte';

interface Props extends Omit<ComponentProps<typeof MembersTable>, 'rows' | 'isReadOnly'> {
  cluster: ClusterSummary;
}

const { cluster, overview, actions, model, refusal }: Props = $props();
const app = useApp();
const w = useMessages(membersMessages);

/** The overview reports most changes, so the member list is polled quickly only during a change or after a failure. */
const POLL_MS = { urgent: 1_000, usual: 10_000 } as const;
/** A name and an address of more characters than this need the diagram's width in a narrow window. */
const LONG_ROW_CHARS = 32;

/** The command that starts the member that was just added to a remote cluster. */
let startCommand = $state.raw<ShellText | null>(null);

const isListed = $derived(
  can(cluster, 'members') && cluster.health !== 'stopped' && cluster.health !== 'unreachable',
);
const table = $derived(isListed ? model.table : null);
const rows = $derived(rowsOf(overview.nodes, table));
const unsettled = $derived(table?.unsettled ?? []);
const key = $derived(membershipKey(overview.nodes));
const isUrgent = $derived(
  model.proposal !== null || model.problem !== null || unsettled.length > 0,
);
/** Without a quorum, the findings already explain why the list cannot be read. */
const isServing = $derived(cluster.health === 'healthy' || cluster.health === 'degraded');
const hasTopology = $derived(overview.nodes.length > 1 || can(cluster, 'database'));
const hasLongRows = $derived(
  rows.some(({ node }) => node.name.length + node.clientUrl.length > LONG_ROW_CHARS),
);
const hasFaults = $derived(
  app.faults.length > 0 || overview.nodes.some(({ cutFrom }) => cutFrom.length > 0),
);

$effect(() => {
  void key;
  if (!isListed) return undefined;
  return poll(() => model.read(), isUrgent ? POLL_MS.urgent : POLL_MS.usual);
});

/** Returns the completion callback of a change. By the time it runs, another dialog may be open. */
function doneWith(proposal: Proposal): (start: ShellText | null) => void {
  return (start) => {
    const { kind, member } = proposal;
    const name = member?.name || (member?.id ?? '');
    const text = {
      add: w('doneAdd'),
      promote: w('donePromote', { name }),
      update: w('doneUpdate', { name }),
      remove: w('doneRemove', { name }),
      move: w('doneMove', { name }),
    };
    if (model.proposal === proposal) model.proposal = null;
    app.toasts.done(text[kind]);
    if (start !== null) startCommand = start;
  };
}
</script>

<section class="border-bottom" aria-labelledby="members-title" data-testid="members">
  <div class="section-head">
    <h2 id="members-title">{w('title')}</h2>
    <span class="note text-break min-w-0" data-testid="members-sentence">{membersSummary(overview, app.nowMs, app.i18n)}</span>
    {#if can(cluster, 'members')}
      <div class="acts">
        <Button
          icon="plus"
          disabled={refusal !== null}
          title={refusal ?? undefined}
          testid="member-add"
          onclick={() => void model.propose('add', null)}
        >{w('add')}</Button>
      </div>
    {/if}
  </div>
  {#if unsettled.length > 0}
    <Notice tone="warn" testid="members-unsettled">{w('unsettled', { names: unsettled.join(', ') })}</Notice>
  {/if}
  {#if isListed && isServing && model.problem !== null}
    <Notice tone="warn" testid="members-failed">{w('failed', { error: errorText(model.problem) })}</Notice>
  {/if}
  <div class="body" class:drawn={hasTopology} class:cramped={hasLongRows && !hasFaults}>
    {#if hasTopology}<Topology {overview} />{/if}
    <MembersTable {rows} {overview} {actions} {model} {refusal} isReadOnly={cluster.readOnly} />
  </div>
</section>

{#if model.proposal !== null && model.table !== null}
  {@const { kind, member } = model.proposal}
  <ChangeDialog
    clusterId={cluster.id}
    {kind}
    {member}
    table={model.table}
    divergence={divergenceOf(overview.diagnosis)}
    verification={model.verification}
    managesNodes={can(cluster, 'processes')}
    clientSettings={cluster}
    run={(input) => model.change(kind, member, input)}
    ondone={doneWith(model.proposal)}
    onclose={() => (model.proposal = null)}
  />
{:else if startCommand !== null}
  <StartMemberDialog command={startCommand} onclose={() => (startCommand = null)} />
{/if}

<style>
  .section-head {
    align-items: center;
    margin: 0;
    padding: 14px var(--gutter) var(--s-2);
  }
  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-items: center;
    /* Without a diagram, the last row's border overlaps that of the section. */
    margin-bottom: -1px;
  }
  .drawn {
    grid-template-columns: 250px minmax(0, 1fr);
    margin-bottom: var(--s-4);
  }
  @container pane (max-width: 1000px) {
    .drawn {
      grid-template-columns: 210px minmax(0, 1fr);
    }
    /* Unless a link or a disk has a fault, the table has all the information that the diagram has. */
    .drawn.cramped {
      grid-template-columns: minmax(0, 1fr);
      margin-bottom: -1px;
    }
    .cramped > :global(.ring) {
      display: none;
    }
  }
  @container pane (max-width: 700px) {
    .drawn {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
