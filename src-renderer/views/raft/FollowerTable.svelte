<script lang="ts">
import { type Columns, grow, numeric } from '#components/table/column.ts';
import Table from '#components/table/Table.svelte';
import type { FollowerView, RaftView } from '#contract/raft/raft.ts';
import { useMessages } from '#lib/context.ts';
import { formatLatency } from '#lib/format.ts';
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

/** Returns null until the follower has responded to this leader, because its match index is unknown until then. */
function behind({ match }: FollowerView): number | null {
  return match === 0 ? null : Math.max(0, (leader?.lastIndex ?? match) - match);
}

function roundTrip({ roundTripMs, recentActive }: FollowerView): string {
  return roundTripMs === null || !recentActive ? '–' : formatLatency(roundTripMs);
}

const title = $derived(w('followers', { leader: leader?.name ?? '' }));
const columns: Columns<FollowerView> = $derived([
  {
    label: w('colFollower'),
    kind: 'name',
    width: grow(76),
    class: 'med',
    value: ({ name }) => name,
  },
  {
    label: w('colProgress'),
    value: ({ state }) => w(state),
    class: ({ state }) => ({ 't-warn': state !== 'replicate' }),
    title: ({ state }) => w(`${state}Title`),
  },
  numeric(w('colMatch'), ({ match }) => match || '–', {
    title: ({ match }) => (match === 0 ? w('matchUnknown') : undefined),
  }),
  numeric(w('colNext'), ({ next }) => next, { hideBelow: 480 }),
  numeric(w('colBehind'), (follower) => behind(follower) ?? '–', {
    class: (follower) => ({ 't-warn': (behind(follower) ?? 0) > 100 }),
  }),
  numeric(w('colInflight'), ({ inflight }) => inflight),
  numeric(w('colRoundTrip'), roundTrip),
  { label: w('colRole'), kind: 'actions', width: grow(64, 3), cell: remark },
]);
</script>

{#snippet remark(follower: FollowerView)}
  {#if !follower.recentActive}
    <span class="t-danger grow" title={w('silentTitle')}>{w('silent')}</span>
  {:else if follower.learner}
    <span class="t-learner grow">{w('learner')}</span>
  {/if}
{/snippet}

<section aria-labelledby="followers-title" data-testid="raft-followers">
  <div class="section-head">
    <h2 id="followers-title">{title}</h2>
  </div>
  {#if leader !== null}
    <Table
      label={title}
      {columns}
      rows={followers}
      rowAttributes={({ name }) => ({ 'data-testid': `follower-${name}` })}
    />
  {/if}
</section>

<style>
  section {
    flex: none;
    padding-top: var(--s-3);
  }
  .section-head {
    padding: 0 var(--gutter);
    margin-bottom: 0;
  }
</style>
