<script lang="ts">
import { onMount, type Snippet, tick, untrack } from 'svelte';
import CommandLine from '#components/commands/CommandLine.svelte';
import Button from '#components/controls/Button.svelte';
import EmptyState from '#components/EmptyState.svelte';
import HiddenBar from '#components/lists/HiddenBar.svelte';
import StreamFoot from '#components/lists/StreamFoot.svelte';
import SampleButton from '#components/sample/SampleButton.svelte';
import { displayBytes, displayShort, utf8Encode } from '#lib/bytes.ts';
import { markValue } from '#lib/code/command.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatBytes } from '#lib/format.ts';
import type { Hidden } from '#lib/hidden.ts';
import { focusPart } from '#lib/lost-focus.ts';
import type { ClusterProps } from '#lib/view.ts';
import { SavedHidden } from '#lib/workspace/saved-hidden.svelte.ts';
import EventTable from './events/EventTable.svelte';
import { MAX_LOG_BYTES, MAX_LOG_EVENTS } from './events/event-log.ts';
import { watchMessages } from './messages.ts';
import PaneBar from './PaneBar.svelte';
import PaneNotices from './PaneNotices.svelte';
import WatchAnnouncer from './WatchAnnouncer.svelte';
import { MAX_REPLAYED_EVENTS } from './watch-board.svelte.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { isEveryKey, targetText, type WatchTarget, withoutStar } from './watch-target.ts';

interface Props extends ClusterProps {
  session: WatchSession;
  /** Lists the ranges that this user has permission to watch. */
  readable: Snippet;
  /** Closes this watch, and shows another in its place. */
  onreplace: (target: WatchTarget) => void;
}

const { session, client, cluster, readable, onreplace }: Props = $props();
const app = useApp();
const w = useMessages(watchMessages);
const { events, target } = $derived(session);
const hidden = untrack(() => new SavedHidden(app.workspace.of(cluster), cluster.id));

const MAX_BUTTON_CHARS = 40;

let bar: PaneBar | undefined = $state();
let panel: HTMLElement | undefined = $state();
let table: EventTable | undefined = $state();

const name = $derived(targetText(target, w('everyKey')));
const starless = $derived(withoutStar(target));
/** Only a prefix has a key that is certain to be watched and unlikely to be in use. */
const example = $derived.by(() => {
  if (cluster.readOnly || cluster.guarded || session.readableRanges) return null;
  if (target.scope !== 'prefix' || target.only === 'delete') return null;
  const key = new Uint8Array([...target.key, ...utf8Encode('example')]);
  // The example's value is not one of the cluster, so it is never hidden.
  return markValue(toEtcdctl({ kind: 'put', key, value: utf8Encode('hello') }, cluster), false);
});
const waiting = $derived.by(() => {
  const { scope, key } = target;
  if (session.readableRanges) return w('waitingReadable');
  if (scope === 'key') return w('waitingKey', { target: displayBytes(key) });
  if (scope === 'range') return w('waitingRange', { target: name });
  return key.length === 0 ? w('waitingAny') : w('waitingPrefix', { target: displayBytes(key) });
});
const hasRows = $derived(events.length > 0);

$effect.pre(() => {
  const [list, all] = [events, hidden.all];
  untrack(() => list.setHidden(all));
});
// The list appears with the first event and takes over the keyboard focus.
$effect(() => {
  if (hasRows && document.activeElement === panel) table?.focus();
});
onMount(() => {
  session.markVisible();
  return () => session.markHidden();
});

export function focus(): void {
  if (!table?.focus() && panel) focusPart(panel);
}

/** The list may disappear with the hidden rows, so the focus moves after it has rendered. */
function hide(added: readonly Hidden[]): void {
  session.closeDetail();
  hidden.hide(added);
  void tick().then(focus);
}

function show(one: Hidden): void {
  hidden.show(one);
  void tick().then(focus);
}

export function focusSearch(): void {
  bar?.focusSearch();
}
</script>

<section
  bind:this={panel}
  class="pane flex-column"
  class:open={session.selectedSeq !== null}
  tabindex="-1"
  aria-label={w('paneLabel', { target: name })}
  data-testid="watch-pane"
>
  <PaneBar bind:this={bar} {session} onlist={focus} onhide={hide} />
  <HiddenBar hidden={hidden.all} testid="watch-hidden" onshow={show} />
  <PaneNotices {session} />
  <WatchAnnouncer {session} />
  <EventTable bind:this={table} {session} {client} clusterId={cluster.id} clientSettings={cluster} onhide={(one) => hide([one])}>
    {#snippet empty()}
      {#if events.kept > 0}
        <EmptyState
          title={events.isSearching ? w('searching') : w('noneMatch')}
          text={events.isSearching ? '' : w('noneMatchText', { n: events.kept })}
          testid="watch-none"
        />
      {:else if session.hold.reason === 'paused'}
        <EmptyState title={w('heldTitle')} testid="watch-held" />
      {:else if session.isOpen && starless !== null}
        <EmptyState title={w('starTitle')} text={w('starText', { target: displayBytes(target.key) })} testid="watch-waiting">
          <Button variant="primary" testid="watch-without-star" onclick={() => onreplace(starless)}>
            {isEveryKey(starless) ? w('watchAll') : w('watchPrefix', { prefix: displayShort(starless.key, MAX_BUTTON_CHARS) })}
          </Button>
        </EmptyState>
      {:else if session.isOpen || session.status === 'lost'}
        <EmptyState title={w('waitingTitle')} text={waiting} testid="watch-waiting">
          {#if isEveryKey(target) && !session.readableRanges}<SampleButton {cluster} />{/if}
          {#if example !== null}
            <div class="w-full">
              <p class="field-label">{w('waitingCommand')}</p>
              <CommandLine command={example} testid="watch-example" />
            </div>
          {/if}
        </EmptyState>
      {:else if session.isDenied}
        <div class="readable">{@render readable()}</div>
      {/if}
    {/snippet}
  </EventTable>
  {#if events.dropped > 0}
    <StreamFoot>
      <span data-testid="watch-dropped">{w('dropped', { n: events.dropped })}</span>
      <span class="ell">{w('droppedWhy', { max: MAX_LOG_EVENTS, size: formatBytes(MAX_LOG_BYTES), back: MAX_REPLAYED_EVENTS })}</span>
    </StreamFoot>
  {/if}
</section>

<style>
  .pane {
    container: stream-pane / size;
    min-width: 0;
    min-height: 160px;
    overflow: hidden;
  }
  /* Keeps an open event visible in a short window. */
  .pane.open {
    min-height: 360px;
  }
  .readable {
    padding: var(--s-4) var(--gutter);
  }
</style>
