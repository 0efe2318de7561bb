<script lang="ts">
import EventLines, { type EventLine } from '#components/EventLines.svelte';
import type { ClusterEvent } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { eventText } from './event-text.ts';
import { eventsMessages } from './messages.ts';

const { events }: { events: readonly ClusterEvent[] } = $props();
const app = useApp();
const w = useMessages(eventsMessages);

const BAD = new Set<ClusterEvent['kind']>([
  'noLeader',
  'noDatabase',
  'crashed',
  'killed',
  'alarm',
  'unreachable',
]);
/** An alarm event that names a `type` reports that the alarm was disarmed. */
function isFailure({ kind, detail }: ClusterEvent): boolean {
  return BAD.has(kind) && !(kind === 'alarm' && detail.type !== undefined);
}

const lines = $derived(
  events.map(
    (event): EventLine => ({
      ...event,
      node: event.node ?? '',
      text: eventText(event, app.i18n),
      tone: isFailure(event) ? 'danger' : undefined,
    }),
  ),
);
</script>

<EventLines events={lines} label={w('eventsTitle')} none={w('eventsNone')} testid="events" />
