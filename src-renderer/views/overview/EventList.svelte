<script lang="ts">
import EventLines, { type EventLine } from '#components/EventLines.svelte';
import type { ClusterEvent } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { overviewMessages } from './messages.ts';
import { eventText } from './overview-model.ts';

const { events }: { events: readonly ClusterEvent[] } = $props();
const app = useApp();
const w = useMessages(overviewMessages);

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
      text: eventText(event, w, app.i18n.language),
      tone: isFailure(event) ? 'danger' : undefined,
    }),
  ),
);
</script>

<EventLines events={lines} label={w('eventsTitle')} none={w('eventsNone')} testid="events" />
