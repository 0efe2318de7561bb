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
import { formatClockMs, formatDateTime } from '#lib/format.ts';

interface Props {
  events: readonly EventLine[];
  label: string;
  /** Shown if there are no events. */
  none: string;
  testid: string;
}

/** Lists a cluster's events, one per line. */
const { events, label, none, testid }: Props = $props();
</script>

{#if events.length === 0}
  <p class="none">{none}</p>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (a scrolling region has to take the focus) -->
  <div class="scroll" role="log" aria-label={label} tabindex="0" data-testid={testid}>
    <ul class="tbl">
      {#each events as event (event.id)}
        <li class="tr" data-kind={event.kind}>
          <time
            class="faint"
            datetime={new Date(event.atMs).toISOString()}
            title={formatDateTime(event.atMs)}>{formatClockMs(event.atMs)}</time>
          <span class="node">{event.node}</span>
          <span class={['text', event.tone]} title={event.text}>{event.text}</span>
        </li>
      {/each}
    </ul>
  </div>
{/if}

<style>
  .scroll {
    flex: 1;
    min-height: 0;
    overflow: auto;
  }
  .scroll:focus-visible {
    outline-offset: -2px;
  }
  .tbl {
    grid-template-columns: auto minmax(40px, auto) minmax(0, 1fr);
  }
  .tr {
    column-gap: var(--s-3);
  }
  .text {
    color: var(--fg-2);
  }
  .danger {
    color: var(--danger);
  }
  .leader {
    color: var(--leader);
  }
  .none {
    padding: 0 var(--gutter);
    font-size: var(--text-sm);
    color: var(--fg-3);
  }
</style>
