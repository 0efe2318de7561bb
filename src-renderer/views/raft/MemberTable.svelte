<script lang="ts">
import { localize } from '#api/client.ts';
import FactStrip from '#components/FactStrip.svelte';
import Icon from '#components/Icon.svelte';
import RoleMark from '#components/RoleMark.svelte';
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
import { useKeptState } from '#lib/workspace/view-state.svelte.ts';
import { entriesBehind, factsOf, roundTripOf, tripsText } from './member-facts.ts';
import { raftMessages } from './messages.ts';
import { BEHIND_ENTRIES, stateOf } from './status-text.ts';

const { view }: { view: RaftView } = $props();
const t = useT();
const w = useMessages(raftMessages);

const kept = useKeptState<{ open: string | null }>('members', { open: null });
const opened = $derived(view.members.find(({ name }) => name === kept.open));

/** False for etcd, which reports only role, term and indexes and would leave the other columns empty. */
const isInspected = $derived(view.members.some(({ source }) => source === 'inspect'));
const hasMetrics = $derived(!isInspected && view.members.some(({ metrics }) => metrics !== null));

function behind(member: RaftMemberView): number | string {
  return entriesBehind(member, view) ?? (member.name === view.leader ? '' : '–');
}

function roundTrip(member: RaftMemberView): string {
  return roundTripOf(member, view) ?? (member.name === view.leader ? '' : '–');
}

function electionIn({ election, role }: RaftMemberView): string {
  if (election === null || role === 'learner') return '';
  const leftMs = Math.max(0, election.deadlineMs - election.elapsedMs);
  return w('electionLeft', { s: (leftMs / 1_000).toFixed(1) });
}

function electionTitle({ election }: RaftMemberView): string | undefined {
  if (election === null) return undefined;
  return w('electionTitle', { elapsed: election.elapsedMs, deadline: election.deadlineMs });
}

function stateClass(member: RaftMemberView): string {
  const { tone } = stateOf(member, view, w);
  return tone === 'plain' ? 'dim' : `t-${tone}`;
}

const columns: Columns<RaftMemberView> = $derived([
  {
    label: w('node'),
    hint: w('hintNode'),
    kind: 'name',
    width: 'minmax(60px, max-content)',
    cell: nameCell,
  },
  {
    label: w('colRole'),
    hint: w('hintRole'),
    kind: 'inline',
    width: 'minmax(84px, max-content)',
    cell: roleCell,
  },
  numeric(w('colTerm'), ({ term }) => term, {
    hint: w('hintTerm'),
    width: 'max-content',
    class: ({ source }) => ({ faint: source === null }),
  }),
  isInspected && {
    label: w('colVote'),
    hint: w('hintVote'),
    hideBelow: 560,
    value: ({ vote, source }) => vote ?? (source === 'inspect' ? w('voteNobody') : ''),
    class: ({ vote }) => ({ faint: vote === null }),
  },
  isInspected &&
    numeric(w('colBehind'), behind, {
      hint: w('hintBehind'),
      width: 'minmax(40px, max-content)',
      class: (member) => ({ 't-warn': (entriesBehind(member, view) ?? 0) > BEHIND_ENTRIES }),
    }),
  isInspected &&
    numeric(w('colRoundTrip'), roundTrip, {
      hint: w('hintRoundTrip'),
      width: 'max-content',
      hideBelow: 640,
    }),
  isInspected &&
    numeric(w('colElection'), electionIn, {
      hint: w('hintElection'),
      width: 'max-content',
      title: electionTitle,
    }),
  !isInspected &&
    numeric(w('colCommit'), ({ commit }) => commit, {
      hint: w('hintCommit'),
      width: 'max-content',
    }),
  !isInspected &&
    numeric(w('colApplied'), ({ applied }) => applied, {
      hint: w('hintApplied'),
      width: 'max-content',
    }),
  hasMetrics &&
    numeric(w('colSync'), ({ metrics }) => metrics?.walSyncMs, {
      hint: w('hintSync'),
      width: 'max-content',
      hideBelow: 640,
      format: formatLatency,
    }),
  hasMetrics && {
    label: w('colTrips'),
    hint: w('hintTrips'),
    width: grow(64, 2),
    hideBelow: 640,
    value: (member) => tripsText(member, w),
    class: ({ metrics }) => ({ 't-warn': (metrics?.disconnected.length ?? 0) > 0 }),
  },
  {
    label: w('colState'),
    hint: w('hintState'),
    kind: 'prose',
    width: grow(112),
    value: (member) => stateOf(member, view, w).text,
    class: stateClass,
    title: ({ error }) => localize(error ?? ''),
    testid: 'raft-state',
  },
]);
</script>

{#snippet nameCell({ name }: RaftMemberView)}
  {@const isOpen = name === kept.open}
  <button
    type="button"
    aria-expanded={isOpen}
    title={w('detailsOf', { name })}
    onclick={() => {
      kept.open = isOpen ? null : name;
    }}
  ><span class="med ell">{name}</span><Icon name={isOpen ? 'down' : 'right'} size={12} /></button>
{/snippet}

{#snippet roleCell({ role }: RaftMemberView)}
  <RoleMark {role} label="" />
  <span class="t-{role}">{t(`role.${role}`)}</span>
{/snippet}

<Table
  label={w('members')}
  {columns}
  rows={view.members}
  key={({ name }) => name}
  rowAttributes={({ name, role, source }) => ({ class: { on: name === kept.open }, 'data-testid': `raft-${name}`, 'data-role': role, 'data-source': source ?? 'none' })}
  testid="raft-members"
/>
{#if opened !== undefined}
  <section aria-label={w('detailsOf', { name: opened.name })} data-testid="member-details">
    <FactStrip facts={factsOf(opened, view, w)} />
  </section>
{/if}

<style>
  button {
    display: flex;
    align-items: center;
    gap: 2px;
    max-width: 160px;
    min-height: 24px;
    /* The target is taller than the line of text, and must not make the row taller. */
    margin-block: -3px;
    border-radius: var(--r-1);
  }
  button :global(svg) {
    flex: none;
    color: var(--fg-3);
  }
  section {
    flex: none;
    padding-top: var(--s-2);
    border-bottom: 1px solid var(--line-1);
    background: var(--bg-1);
  }
</style>
