<script lang="ts">
import { localize } from '#api/client.ts';
import Button from '#components/controls/Button.svelte';
import Notice from '#components/Notice.svelte';
import ReplayPrompt from '#components/ReplayPrompt.svelte';
import { useMessages } from '#lib/context.ts';
import { useOutage } from '#lib/outage.svelte.ts';
import { watchMessages } from './messages.ts';
import type { WatchSession } from './watch-session.svelte.ts';
import { rangeText } from './watch-target.ts';

const { session }: { session: WatchSession } = $props();
const w = useMessages(watchMessages);
const outage = useOutage();
</script>

{#if session.readableRanges}
  {@const ranges = session.readableRanges.map(rangeText).join(w('comma'))}
  <p class="readable sm faint ell" title={ranges} data-testid="watch-readable">{w('onlyReadable', { ranges })}</p>
{/if}
{#if session.hold.isFull}
  <Notice tone="warn" testid="watch-hold-full">{w('holdFull', { revision: session.lastRevision })}</Notice>
{:else if session.status === 'live' && session.lag.behind !== null}
  <Notice tone="warn" isSpoken={false} testid="watch-late">{w('late', session.lag.behind)}</Notice>
{/if}
{#if session.events.unsearched > 0}
  <Notice tone="warn" isSpoken={false} testid="watch-unsearched">
    {w('unsearched', { n: session.events.unsearched })}
  </Notice>
{/if}
{#if session.replacedRevision > 0}
  <Notice tone="warn" testid="watch-replaced">
    {w('replaced', { revision: session.replacedRevision })}
    {#snippet action()}
      <Button size="sm" onclick={() => (session.replacedRevision = 0)}>{w('replacedRead')}</Button>
    {/snippet}
  </Notice>
{:else if session.isUnchecked}
  <Notice testid="watch-unchecked">
    {w('unchecked')}
    {#snippet action()}
      <Button size="sm" onclick={() => (session.isUnchecked = false)}>{w('replacedRead')}</Button>
    {/snippet}
  </Notice>
{/if}
{#if session.status === 'reconnecting'}
  {#if !outage.isActive}
    <Notice tone="warn" testid="watch-reconnecting">
      {w('reconnecting', { error: localize(session.error), revision: session.nextRevision })}
    </Notice>
  {/if}
{:else if session.status === 'lost'}
  <Notice tone="warn" testid="watch-lost">{w('lost')}</Notice>
{:else if session.refusal !== null && session.status === 'failed'}
  <ReplayPrompt error={session.refusal} note={w('startLater')} onconfirm={() => session.replayAnyway()} />
{:else if session.status === 'failed'}
  <Notice tone="danger" testid="watch-failed">
    {session.isDenied ? w('denied') : w('failed', { error: localize(session.error) })}
    {#snippet action()}
      <Button size="sm" onclick={() => session.restart()}>{w('restart')}</Button>
    {/snippet}
  </Notice>
{:else if session.status === 'stopped'}
  <Notice testid="watch-stopped">
    {w('stopped')}
    {#snippet action()}
      <Button size="sm" onclick={() => session.restart()}>{w('restart')}</Button>
    {/snippet}
  </Notice>
{/if}

<style>
  .readable {
    flex: none;
    padding: var(--s-1) var(--gutter);
    border-bottom: 1px solid var(--line-1);
  }
</style>
