<script lang="ts">
import EventLines, { type EventLine } from '#components/EventLines.svelte';
import type { RaftEventView } from '#contract/raft/raft.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { raftMessages } from './messages.ts';
import { eventText } from './status-text.ts';

const { events }: { events: readonly RaftEventView[] } = $props();
const app = useApp();
const w = useMessages(raftMessages);

const BAD = new Set<RaftEventView['kind']>([
  'leaderLost',
  'snapshotFailed',
  'entriesReplaced',
  'killed',
  'crashed',
  'unreachable',
]);
function toneOf({ kind, role }: RaftEventView): EventLine['tone'] {
  if (BAD.has(kind)) return 'danger';
  return kind === 'role' && role === 'leader' ? 'leader' : undefined;
}
const lines = $derived(
  events
    // Skips a leader's "leader known" event, which repeats its election event.
    .filter(
      ({ kind, member, node, isReplaced }) =>
        kind !== 'leaderKnown' || member !== node || isReplaced,
    )
    .map(
      (event): EventLine => ({
        ...event,
        text: eventText(event, w, app.i18n.language),
        tone: toneOf(event),
      }),
    ),
);
</script>

<section class="flex-column" aria-labelledby="raft-events-title">
  <div class="section-head inset">
    <h2 id="raft-events-title">{w('events')}</h2>
    <span class="note">{w('eventsNote')}</span>
  </div>
  <EventLines events={lines} label={w('events')} none={w('eventsNone')} testid="raft-events" />
</section>

<style>
  section {
    flex: 1;
    min-height: 160px;
    border-top: 1px solid var(--line-1);
    padding-top: var(--s-3);
  }
</style>
