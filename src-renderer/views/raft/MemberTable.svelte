<script lang="ts">
import { localize } from '#api/client.ts';
import Meter from '#components/Meter.svelte';
import RoleMark from '#components/RoleMark.svelte';
import type { RaftLogView, RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { useMessages, useT } from '#lib/context.ts';
import { formatBytes, formatInteger } from '#lib/format.ts';
import { raftMessages } from './messages.ts';
import { stateOf } from './status-text.ts';

interface Props {
  view: RaftView;
  /** Hides the least used columns. */
  narrow: boolean;
}

const { view, narrow }: Props = $props();
const t = useT();
const w = useMessages(raftMessages);

/** False for etcd, which reports only role, term and indexes and would leave the other columns empty. */
const hasDetails = $derived(view.members.some(({ source }) => source === 'inspect'));
const formatCount = (value: number | null) => (value === null ? '' : formatInteger(value));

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
</script>

<div class={['tbl members', { narrow, brief: !hasDetails }]} role="table" aria-label={w('members')} data-testid="raft-members">
  <div class="tr th" role="row">
    <span role="columnheader">{w('colNode')}</span>
    <span role="columnheader">{w('colRole')}</span>
    <span role="columnheader" class="num">{w('colTerm')}</span>
    {#if hasDetails}<span role="columnheader" class="vote">{w('colVote')}</span>{/if}
    <span role="columnheader" class="num">{w('colCommit')}</span>
    <span role="columnheader" class="num applied">{w('colApplied')}</span>
    {#if hasDetails}
      <span role="columnheader" class="num last">{w('colLast')}</span>
      <span role="columnheader">{w('colElection')}</span>
    {/if}
    {#if hasDetails && !narrow}
      <span role="columnheader" class="num" title={w('snapshotTitle2')}>{w('colSnapshot')}</span>
      <span role="columnheader" class="num">{w('colLog')}</span>
    {/if}
    <span role="columnheader">{w('colState')}</span>
  </div>
  {#each view.members as member (member.name)}
    {@const off = member.source === null}
    {@const state = stateOf(member, view, w)}
    <div
      class="tr"
      role="row"
      data-testid="raft-{member.name}"
      data-role={member.role}
      data-source={member.source ?? 'none'}
    >
      <span class="name" role="rowheader">
        <RoleMark role={member.role} label="" />
        <span class="med ell" title={member.memberId ?? undefined}>{member.name}</span>
      </span>
      <span role="cell" class="t-{member.role}">{t(`role.${member.role}`)}</span>
      <span role="cell" class="num" class:faint={off}>{formatCount(member.term)}</span>
      {#if hasDetails}
        <span role="cell" class="vote" class:faint={member.vote === null}>
          {member.vote ?? (member.source === 'inspect' ? w('voteNobody') : '')}
        </span>
      {/if}
      <span role="cell" class="num">{formatCount(member.commit)}</span>
      <span role="cell" class="num applied">{formatCount(member.applied)}</span>
      {#if hasDetails}
      <span role="cell" class="num last" title={w('lastEntryTitle')}>
        {#if member.lastIndex !== null}
          {w('lastEntry', { index: member.lastIndex, term: String(member.lastTerm ?? 0) })}
        {/if}
      </span>
      <span role="cell" class="election">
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
      </span>
      {/if}
      {#if hasDetails && !narrow}
        <span role="cell" class="num" title={snapshotTitle(member)} data-testid="snapshot-at">
          {member.log === null ? '' : formatCount(snapshotIndex(member.log))}
        </span>
        <span role="cell" class="num" title={logTitle(member)} data-testid="wal">
          {member.log === null ? '' : formatBytes(member.log.walBytes)}
        </span>
      {/if}
      <span
        role="cell"
        class={['ell', state.tone === 'plain' ? 'dim' : `t-${state.tone}`]}
        title={member.error === null ? state.text : localize(member.error)}
        data-testid="raft-state"
      >{state.text}</span>
    </div>
  {/each}
</div>

<style>
  /* The first and last columns include the gutter. */
  .members {
    grid-template-columns:
      minmax(96px, 1fr) 84px 44px 64px minmax(56px, auto) minmax(56px, auto)
      minmax(112px, auto) 128px minmax(72px, auto) 72px minmax(120px, 2fr);
  }
  .members.narrow {
    grid-template-columns:
      minmax(84px, 1fr) 68px 36px 48px minmax(44px, auto) minmax(48px, auto)
      minmax(80px, auto) 116px minmax(100px, 1fr);
  }
  .members.brief {
    grid-template-columns:
      minmax(96px, 1fr) 96px 64px minmax(80px, auto) minmax(80px, auto) minmax(120px, 2fr);
  }
  .tr {
    column-gap: var(--s-3);
  }
  .narrow .tr {
    column-gap: var(--s-2);
  }
  .tr > :last-child {
    padding-left: var(--s-2);
  }
  .tr:last-child {
    border-bottom: 0;
  }
  .name,
  .election {
    display: flex;
    align-items: center;
    gap: var(--s-2);
  }
  .left {
    min-width: 72px;
    text-align: right;
  }
  /* A narrow table drops the vote, which mostly repeats the leader, and the election timer bar. */
  @container pane (max-width: 700px) {
    .members.narrow:not(.brief) {
      grid-template-columns:
        minmax(84px, 1fr) 64px 40px minmax(44px, auto) minmax(48px, auto) minmax(76px, auto)
        68px minmax(96px, 1fr);
    }
    .members.brief {
      grid-template-columns:
        minmax(88px, 2fr) 64px 40px minmax(48px, auto) minmax(48px, auto) minmax(72px, 1fr);
    }
    .vote,
    .election > :global(:nth-child(2)) {
      display: none;
    }
    .left {
      min-width: 0;
    }
  }
  /* The state of a member matters more than its last log index. */
  @container pane (max-width: 580px) {
    .members.narrow:not(.brief) {
      grid-template-columns:
        minmax(84px, 1fr) 64px 40px minmax(44px, auto) minmax(48px, auto) 68px minmax(96px, 1fr);
    }
    .last {
      display: none;
    }
  }
  @container pane (max-width: 480px) {
    .members.narrow:not(.brief) {
      grid-template-columns: minmax(76px, auto) 72px 40px minmax(44px, auto) 68px minmax(92px, 1fr);
    }
    .members:not(.brief) .applied {
      display: none;
    }
  }
</style>
