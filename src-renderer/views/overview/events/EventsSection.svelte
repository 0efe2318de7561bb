<script lang="ts">
import Fold from '#components/Fold.svelte';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatWhen } from '#lib/format.ts';
import AvailabilityLane from './AvailabilityLane.svelte';
import EventList from './EventList.svelte';
import { eventText } from './event-text.ts';
import { eventsMessages } from './messages.ts';

interface Props {
  overview: ClusterOverview;
  hasAvailability: boolean;
}

const { overview, hasAvailability }: Props = $props();
const app = useApp();
const w = useMessages(eventsMessages);

let isOpen = $state(false);

const latest = $derived.by(() => {
  const [event] = overview.events;
  if (event === undefined || isOpen) return '';
  const said = { at: formatWhen(event.atMs, overview.atMs), text: eventText(event, app.i18n) };
  return event.node === null ? w('latest', said) : w('latestOn', { ...said, node: event.node });
});
</script>

<Fold name="overview.events" title={w('eventsTitle')} note={latest} testid="event-log" bind:isOpen>
  {#if hasAvailability}<AvailabilityLane {overview} />{/if}
  <div class="list flex-column"><EventList events={overview.events} /></div>
</Fold>

<style>
  .list {
    max-height: 400px;
    padding-bottom: var(--s-3);
  }
</style>
