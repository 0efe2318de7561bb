<script lang="ts">
import TabStrip from '#components/controls/TabStrip.svelte';
import Icon from '#components/Icon.svelte';
import KeyName from '#components/KeyName.svelte';
import Sparkline from '#components/plots/Sparkline.svelte';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDuration } from '#lib/format.ts';
import { watchMessages } from './messages.ts';
import { describe, type Status, tabStatusOf } from './status.ts';
import type { WatchBoard } from './watch-board.svelte.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { isEveryKey, targetText } from './watch-target.ts';

const { board }: { board: WatchBoard } = $props();
const app = useApp();
const w = useMessages(watchMessages);

const nameOf = ({ target, readableRanges }: WatchSession) =>
  targetText(target, w(readableRanges ? 'allReadable' : 'allKeys'));
const isAlert = (status: Status | null) => status !== null && status.tone !== 'plain';

function lastEventOf({ rate }: WatchSession): string[] {
  if (rate.perSecond !== 0 || rate.lastEventMs === 0) return [];
  const ago = formatDuration(Math.max(0, app.nowMs - rate.lastEventMs), app.i18n.language);
  return [w('lastEvent', { ago })];
}
</script>

<TabStrip
  tabs={board.sessions}
  active={board.active}
  label={w('tabsLabel')}
  describe={(session) => ({
    name: nameOf(session),
    title: [nameOf(session), describe(session, w), ...lastEventOf(session)].join('\n'),
    icon: isAlert(tabStatusOf(session, w)) ? 'alert' : undefined,
  })}
  testid="watch-session"
  onselect={({ id }) => (board.activeId = id)}
  onclose={({ id }) => board.close(id)}
>
  {#snippet children(session)}
    {@const { target, rate } = session}
    {@const status = tabStatusOf(session, w)}
    {#if isEveryKey(target)}
      <span>{nameOf(session)}</span>
    {:else}
      <span class="name"><KeyName shown={nameOf(session)} /></span>
    {/if}
    {#if target.only !== null}
      <span class="faint">{w(target.only === 'put' ? 'describePuts' : 'describeDeletes')}</span>
    {/if}
    {#if session.status === 'live' || rate.seconds.some((count) => count !== null)}
      <Sparkline points={rate.seconds.map((y, x) => ({ x, y }))} width={56} height={16} minTop={2} />
    {/if}
    {#if session.status === 'live' && rate.perSecond !== null}
      <span class="rate num faint">{w('perSecond', { n: rate.perSecond })}</span>
    {/if}
    {#if status !== null}
      <span class="status t-{status.tone}" data-testid="watch-tab-status">
        {#if isAlert(status)}<Icon name="alert" size={12} />{/if}
        <!-- The active watch explains an interruption in a notice. -->
        <span class:sr-only={session.isInterrupted && session === board.active}>{status.text}</span>
      </span>
    {/if}
  {/snippet}
</TabStrip>

<style>
  .name {
    --key-folder: currentColor;
    min-width: 0;
    max-width: 360px;
  }
  .status {
    display: flex;
    align-items: center;
    gap: var(--s-1);
  }
  .t-plain {
    color: var(--fg-3);
  }
  /* A changing rate must not move the other tabs. */
  .rate {
    min-width: 30px;
    text-align: left;
  }
</style>
