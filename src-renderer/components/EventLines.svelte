<script lang="ts" module>
export interface EventLine {
  id: number | string;
  kind: string;
  atMs: number;
  /** The member's name, or '' for an event of the cluster. */
  node: string;
  text: string;
  tone?: 'danger' | 'leader' | undefined;
}
</script>

<script lang="ts">
import { useScroll } from '#lib/workspace/view-state.svelte.ts';
import { type Columns, grow } from './table/column.ts';
import Table from './table/Table.svelte';
import { formatClockMs, formatDateTime } from '#lib/format.ts';

interface Props {
  events: readonly EventLine[];
  label: string;
  /** Shown if there are no events. */
  none: string;
  testid: string;
}

/** Lists a cluster's events. */
const { events, label, none, testid }: Props = $props();
const scroll = useScroll('events');

const columns: Columns<EventLine> = [
{ cell: time },
{ width: 'minmax(40px, auto)', value: (event) => event.node },
{ kind: 'prose', width: grow(0), value: (event) => event.text, class: ({ tone }) => (tone ? `t-${tone}` : 'dim') },
];
</script>

{#snippet time({ atMs }: EventLine)}
  <time class="faint" datetime={new Date(atMs).toISOString()} title={formatDateTime(atMs)}>{formatClockMs(atMs)}</time>
{/snippet}

{#if events.length === 0}
  <p class="none">{none}</p>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (a scrolling region has to take the focus) -->
  <div class="fill-scroll focus-inside" role="log" aria-label={label} tabindex="0" data-testid={testid} {@attach scroll.attach}>
    <Table
      {label}
      {columns}
      rows={events}
      key={({ id }) => id}
      rowAttributes={({ kind }) => ({ 'data-kind': kind })}
      head="none"
    />
  </div>
{/if}

<style>
  .none {
    padding: 0 var(--gutter);
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
</style>
