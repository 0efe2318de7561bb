<script lang="ts">
import { localize } from '#api/client.ts';
import Meter from '#components/Meter.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { RaftLogView, RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import { raftMessages } from './messages.ts';
import { stateOf } from './status-text.ts';

const { view }: { view: RaftView } = $props();
const t = useT();
const w = useMessages(raftMessages);

/** False for etcd, which reports only role, term and indexes and would leave the other columns empty. */
const hasDetails = $derived(view.members.some(({ source }) => source === 'inspect'));

/** The index of the persisted state from which a restart replays the log. */
const snapshotIndex = ({ compactedIndex, snapshotIndex: installed }: RaftLogView) =>
  Math.max(compactedIndex, installed);

function snapshotTitle({ log }: RaftMemberView): string | undefined {
  if (log === null) return undefined;
  return log.snapshotIndex === 0
    ? w('snapshotTitle2')
    : w('snapshotInstalledTitle', { index: log.snapshotIndex });
}

function logTitle({ log, firstIndex, lastIndex }: RaftMemberView): string | undefined {
  if (log === null) return undefined;
  const [first, last] = [firstIndex ?? 0, lastIndex ?? 0];
  return w('logTitle', { segments: log.walSegments, first, last });
}

function lastEntry({ lastIndex, lastTerm }: RaftMemberView): string {
  return lastIndex === null
    ? ''
    : w('lastEntry', { index: lastIndex, term: String(lastTerm ?? 0) });
}

function stateClass(member: RaftMemberView): string {
  const { tone } = stateOf(member, view, w);
  return tone === 'plain' ? 'dim' : `t-${tone}`;
}

const columns: Columns<RaftMemberView> = $derived([
  { label: w('colNode'), kind: 'name', width: grow(84), cell: nameCell },
  {
    label: w('colRole'),
    width: '68px',
    value: ({ role }) => t(`role.${role}`),
    class: ({ role }) => `t-${role}`,
  },
  numeric(w('colTerm'), ({ term }) => term, {
    class: ({ source }) => ({ faint: source === null }),
  }),
  hasDetails && {
    label: w('colVote'),
    hideBelow: 700,
    value: ({ vote, source }) => vote ?? (source === 'inspect' ? w('voteNobody') : ''),
    class: ({ vote }) => ({ faint: vote === null }),
  },
  numeric(w('colCommit'), ({ commit }) => commit),
  numeric(w('colApplied'), ({ applied }) => applied, { hideBelow: hasDetails ? 520 : 0 }),
  hasDetails && numeric(w('colLast'), lastEntry, { hint: w('lastEntryTitle'), hideBelow: 620 }),
  hasDetails && { label: w('colElection'), kind: 'inline', cell: electionCell },
  hasDetails &&
    numeric(w('colSnapshot'), ({ log }) => log && snapshotIndex(log), {
      hint: w('snapshotTitle2'),
      hideBelow: 1000,
      title: snapshotTitle,
      testid: 'snapshot-at',
    }),
  hasDetails &&
    numeric(w('colLog'), ({ log }) => log && formatBytes(log.walBytes), {
      hideBelow: 1000,
      title: logTitle,
      testid: 'wal',
    }),
  {
    label: w('colState'),
    width: grow(92, 2),
    value: (member) => stateOf(member, view, w).text,
    class: stateClass,
    title: ({ error }) => localize(error ?? ''),
    testid: 'raft-state',
  },
]);
</script>

{#snippet nameCell(member: RaftMemberView)}
  <RoleMark role={member.role} label="" />
  <span class="med ell" title={member.memberId ?? undefined}>{member.name}</span>
{/snippet}

{#snippet electionCell(member: RaftMemberView)}
  {#if member.election !== null}
    {@const { elapsedMs, deadlineMs } = member.election}
    {@const leftMs = Math.max(0, deadlineMs - elapsedMs)}
    <span
      class="left"
      title={w('electionTitle', { elapsed: elapsedMs, deadline: deadlineMs })}
    >{w('electionLeft', { ms: leftMs })}</span>
    <Meter
      value={deadlineMs === 0 ? 0 : leftMs / deadlineMs}
      tone="plain"
      width="36px"
      label={w('colElection')}
      valueText={w('electionLeft', { ms: leftMs })}
    />
  {:else if member.role === 'leader'}
    <span class="faint">{w('electionLeader')}</span>
  {/if}
{/snippet}

<Table
  label={w('members')}
  {columns}
  rows={view.members}
  rowAttributes={({ name, role, source }) => ({ 'data-testid': `raft-${name}`, 'data-role': role, 'data-source': source ?? 'none' })}
  testid="raft-members"
/>

<style>
  .left {
    min-width: 72px;
    text-align: right;
  }
  @container pane (max-width: 700px) {
    .left + :global(*) {
      display: none;
    }
  }
</style>
