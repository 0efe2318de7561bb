<script lang="ts">
import type { FollowerView, RaftView } from '#contract/raft/raft.ts';
import { useMessages } from '#lib/context.ts';
import { formatInteger, formatLatency } from '#lib/format.ts';
import { raftMessages } from './messages.ts';

const { view }: { view: RaftView } = $props();
const w = useMessages(raftMessages);

/** The highest term wins, because a partitioned or hung member may still claim leadership of an earlier term. */
const leader = $derived(
  view.members
    .filter(({ followers }) => followers.length > 0)
    .sort((a, b) => (b.term ?? 0) - (a.term ?? 0))
    .at(0) ?? null,
);
const followers = $derived(
  [...(leader?.followers ?? [])].sort((a, b) => a.name.localeCompare(b.name)),
);
const titles = {
  probe: 'probeTitle',
  replicate: 'replicateTitle',
  snapshot: 'snapshotTitle',
} as const;

/** Returns null until the follower has responded to this leader, because its match index is unknown until then. */
function behind({ match }: FollowerView): number | null {
  return match === 0 ? null : Math.max(0, (leader?.lastIndex ?? match) - match);
}
</script>

<section aria-labelledby="followers-title" data-testid="raft-followers">
  <div class="section-head">
    <h2 id="followers-title">{w('followers', { leader: leader?.name ?? '' })}</h2>
  </div>
  {#if leader !== null}
    <div class="tbl followers" role="table" aria-labelledby="followers-title">
      <div class="tr th" role="row">
        <span role="columnheader">{w('colFollower')}</span>
        <span role="columnheader">{w('colProgress')}</span>
        <span role="columnheader" class="num">{w('colMatch')}</span>
        <span role="columnheader" class="num next">{w('colNext')}</span>
        <span role="columnheader" class="num">{w('colBehind')}</span>
        <span role="columnheader" class="num">{w('colInflight')}</span>
        <span role="columnheader" class="num">{w('colRoundTrip')}</span>
        <span role="columnheader"><span class="sr-only">{w('colRole')}</span></span>
      </div>
      {#each followers as follower (follower.memberId)}
        {@const lag = behind(follower)}
        <div class="tr" role="row" data-testid="follower-{follower.name}">
          <span role="rowheader" class="med ell">{follower.name}</span>
          <span role="cell" class:t-warn={follower.state !== 'replicate'} title={w(titles[follower.state])}>
            {w(follower.state)}
          </span>
          <span role="cell" class="num" title={lag === null ? w('matchUnknown') : undefined}>
            {lag === null ? '–' : formatInteger(follower.match)}
          </span>
          <span role="cell" class="num next">{formatInteger(follower.next)}</span>
          <span role="cell" class="num" class:t-warn={lag !== null && lag > 100}>
            {lag === null ? '–' : formatInteger(lag)}
          </span>
          <span role="cell" class="num">{formatInteger(follower.inflight)}</span>
          <span role="cell" class="num">
            {follower.roundTripMs === null || !follower.recentActive ? '–' : formatLatency(follower.roundTripMs)}
          </span>
          <span role="cell" class="ell">
            {#if !follower.recentActive}
              <span class="t-danger" title={w('silentTitle')}>{w('silent')}</span>
            {:else if follower.learner}
              <span class="t-learner">{w('learner')}</span>
            {/if}
          </span>
        </div>
      {/each}
    </div>
  {/if}
</section>

<style>
  section {
    flex: none;
    border-top: 1px solid var(--line-1);
    padding-top: var(--s-3);
  }
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
  .followers {
    grid-template-columns:
      minmax(72px, 1fr) 84px minmax(64px, auto) minmax(64px, auto) minmax(64px, auto)
      minmax(64px, auto) 88px minmax(72px, 2fr);
  }
  .tr {
    column-gap: var(--s-4);
  }
  .tr:last-child {
    border-bottom: 0;
  }
  @container pane (max-width: 620px) {
    .followers {
      grid-template-columns: minmax(76px, 1fr) auto repeat(4, auto) auto minmax(44px, 1fr);
    }
    .tr {
      column-gap: var(--s-3);
    }
  }
  /* The next index can be inferred from the match index. */
  @container pane (max-width: 480px) {
    .followers {
      grid-template-columns: minmax(76px, 1fr) auto repeat(3, auto) auto minmax(56px, 1fr);
    }
    .next {
      display: none;
    }
  }
</style>
