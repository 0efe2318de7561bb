<script lang="ts">
import IconButton from '#components/controls/IconButton.svelte';
import ExactText from '#components/ExactText.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDuration, formatInteger } from '#lib/format.ts';
import { watchMessages } from './messages.ts';
import { barPath } from './rate-history.svelte.ts';
import { describe, statusOf } from './status.ts';
import type { WatchBoard } from './watch-board.svelte.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { targetText } from './watch-target.ts';

const { board }: { board: WatchBoard } = $props();
const app = useApp();
const w = useMessages(watchMessages);

const SPARK_WIDTH_PX = 200;
const SPARK_HEIGHT_PX = 18;
/** The period that a sparkline covers. */
const SPARK_SECONDS = 60;

function spark(session: WatchSession): string {
  const seconds = session.rate.seconds.slice(-SPARK_SECONDS);
  const highest = seconds.reduce<number>((max, n) => Math.max(max, n ?? 0), 1);
  return barPath(seconds, highest, SPARK_WIDTH_PX, SPARK_HEIGHT_PX);
}

function detail(session: WatchSession): string {
  if (session.hold.count > 0) return w('heldShort', { n: session.hold.count });
  if (session.rate.perSecond !== 0 || session.rate.lastEventMs === 0) return describe(session, w);
  const sinceMs = Math.max(0, app.nowMs - session.rate.lastEventMs);
  if (sinceMs < 2_000) return w('lastEventNow');
  const ago = formatDuration(sinceMs, app.i18n.language);
  return w('lastEvent', { ago });
}
</script>

<nav class="watches" aria-label={w('tabsLabel')} data-testid="watch-sessions">
  <ul>
    {#each board.sessions as session (session.id)}
      {@const now = statusOf(session, w)}
      {@const name = targetText(session.target, w('everyKey'))}
      <li class:on={session.id === board.activeId}>
        <button
          type="button"
          class="pick"
          aria-current={session.id === board.activeId ? 'true' : undefined}
          data-testid="watch-session"
          onclick={() => (board.activeId = session.id)}
        >
          <span class="line">
            <span class="name mono ell" title={name}><ExactText shown={name} /></span>
            {#if session.rate.perSecond !== null}
              <span class="rate">{w('perSecond', { n: formatInteger(session.rate.perSecond) })}</span>
            {/if}
          </span>
          <svg
            viewBox="0 0 {SPARK_WIDTH_PX} {SPARK_HEIGHT_PX}"
            height={SPARK_HEIGHT_PX}
            preserveAspectRatio="none"
            aria-hidden="true"
          >
            <path d={spark(session)} />
          </svg>
          <span class="line low">
            <span class={`t-${now.tone}`}>{now.text}</span>
            <span class="ell">{detail(session)}</span>
          </span>
        </button>
        <span class="acts">
          <IconButton
            icon="close"
            size="sm"
            label={w('closeWatch', { target: name })}
            testid="watch-close"
            onclick={() => board.close(session.id)}
          />
        </span>
      </li>
    {/each}
  </ul>
</nav>

<style>
  .watches {
    display: flex;
    flex-direction: column;
    justify-content: space-between;
    min-height: 0;
    border-right: 1px solid var(--line-1);
  }
  ul {
    flex: 0 1 auto;
    min-height: 0;
    overflow: auto;
  }
  li {
    position: relative;
    border-bottom: 1px solid var(--line-1);
  }
  li.on {
    background: var(--accent-soft);
    box-shadow: inset 2px 0 0 var(--accent);
  }
  .pick {
    display: grid;
    gap: 3px;
    width: 100%;
    padding: var(--s-2) var(--s-3) var(--s-2) var(--gutter);
    border: 0;
    background: none;
    text-align: left;
    cursor: default;
  }
  .pick:hover {
    background: var(--row-hover);
  }
  li.on .pick:hover {
    background: none;
  }
  .pick:focus-visible {
    outline-offset: -2px;
  }
  .line {
    display: flex;
    align-items: baseline;
    gap: var(--s-2);
    min-width: 0;
    font-size: var(--text-sm);
    line-height: var(--lh-sm);
  }
  .name {
    flex: 1;
    min-width: 0;
  }
  .rate {
    flex: none;
    color: var(--fg-2);
  }
  .low {
    /* Leaves space for the button on the right. */
    padding-right: 28px;
    font-size: var(--text-xs);
    line-height: 20px;
    color: var(--fg-3);
  }
  .low > :first-child {
    flex: none;
  }
  .t-plain {
    color: var(--fg-2);
  }
  svg {
    width: 100%;
    border-bottom: 1px solid var(--line-2);
  }
  path {
    fill: var(--plot-2);
  }
  .acts {
    position: absolute;
    right: var(--s-2);
    bottom: 5px;
    display: flex;
  }
</style>
