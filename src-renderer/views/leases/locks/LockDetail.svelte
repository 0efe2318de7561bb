<script lang="ts">
import type { Snippet } from 'svelte';
import Button from '#components/controls/Button.svelte';
import CopyButton from '#components/controls/CopyButton.svelte';
import ExactText from '#components/ExactText.svelte';
import KeyName from '#components/KeyName.svelte';
import type { Contender } from '#contract/leases/locks.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { displayBytes } from '#lib/bytes.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatDuration, formatTtl, joinSentences } from '#lib/format.ts';
import { formatLeft, remainingShare } from '../countdown.ts';
import type { ShownState } from '../lease-item.ts';
import { contenderName } from './contender-name.ts';
import type { LockItem } from './locks-model.svelte.ts';
import { locksMessages } from './messages.ts';

interface Props {
  lock: LockItem;
  /** The time left on the holder's lease; null without a lease and in a snapshot, and negative if overdue. */
  leftMs: number | null;
  state: ShownState;
  /** Null if leases cannot be revoked on this cluster. */
  onrevoke: ((lease: string, lock: LockItem) => void) | null;
  onlease: (lease: string) => void;
  /** Describes the holders of a lease, next to the button that releases it. */
  holders?: Snippet<[lease: string]> | undefined;
}

const { lock, leftMs, state, onrevoke, onlease, holders }: Props = $props();
const app = useApp();
const access = useAccess();
const w = useMessages(locksMessages);

/** The part of the timeline that a full TTL takes, in percent. */
const TTL_WIDTH = 60;

const { kind, holder, waiters, lease } = $derived(lock);
const language = $derived(app.i18n.language);
const name = $derived(contenderName(holder, w, app.hidesValues));
const about = $derived(
  joinSentences(
    lock.heldMs === null
      ? w('heldSince', { revision: holder.createRevision })
      : w('heldFor', { time: formatDuration(lock.heldMs, language) }),
    name.source === 'otherKey'
      ? w('source_otherKey', { key: displayBytes(holder.otherKey ?? holder.key) })
      : w(`source_${name.source}`),
  ),
);
/** Keys on the holder's own lease are deleted together with its key. */
const next = $derived(waiters.find((one) => one.lease !== holder.lease));
const outcome = $derived(
  next === undefined
    ? w(`free_${kind}`)
    : w(`next_${kind}`, { name: contenderName(next, w, app.hidesValues).text }),
);

const heading = $derived.by(() => {
  if (state === 'halted') return w('halted');
  if (state === 'overdue') return w('overdueBy', { time: formatLeft(-(leftMs ?? 0), language) });
  if (state === 'stopped') return w('hasStopped');
  if (state === 'paused') return w('ifExpires');
  return w(lease !== null && leftMs === null ? 'ifExpires' : 'ifStops');
});

function open({ key }: Contender): void {
  app.navigate('keys', { prefix: `${lock.id}/`, key: displayBytes(key) });
}
</script>

<section class="fill-column" aria-label={lock.id} data-testid="lock-detail">
  <div class="body">
    <header class="hstack justify-between">
      <KeyName shown={lock.id} wrap />
      <CopyButton text={lock.id} label={w('copyName')} />
    </header>
    <h2 class="lg" data-testid="lock-holder">{w(`head_${kind}`, { name: name.text })}</h2>
    <p class="sm dim">{about}</p>

    <h3 class:t-warn={state === 'stopped' || state === 'halted'}>{heading}</h3>
    <div data-testid="lock-outcome">
      {#if lease === null}
        <p class="sm">{w('noLease')}</p>
      {:else if state === 'halted'}
        <p class="sm dim">{w('haltedText', { time: formatLeft(leftMs, language) })}</p>
      {:else if state === 'paused'}
        <p class="sm">{outcome}</p>
        <p class="sm dim">{w('paused')}</p>
      {:else if state === 'overdue'}
        <div class="phases sm">
          <p><b>{w('untilRevoked')}</b> {w(`during_${kind}`)}</p>
          <p><b>{w('afterwards')}</b> {outcome}</p>
        </div>
        <p class="sm t-warn">{w('overdueHint')}</p>
      {:else if leftMs === null}
        <p class="sm">{outcome}</p>
        <p class="sm dim">{w('frozen', { ttl: formatTtl(lease.grantedTtl, language) })}</p>
      {:else}
        <div class="line" class:stopped={state === 'stopped'} aria-hidden="true">
          <span style:width="{TTL_WIDTH * remainingShare(leftMs, lease.grantedTtl)}%"></span>
          <span class:free={next === undefined}></span>
        </div>
        <div class="phases sm">
          <p>
            <b>{w('during', { time: formatLeft(leftMs, language) })}</b>
            {w(`during_${kind}`)}
          </p>
          <p><b>{w('afterwards')}</b> {outcome}</p>
        </div>
        {#if state === 'stopped'}
          <p class="sm t-warn" data-testid="lock-overdue">
            {w('stoppedText', { time: formatDuration(lease.grantedTtl * 1_000 - leftMs, language) })}
          </p>
        {/if}
      {/if}
    </div>

    <h3>{w(`queue_${kind}`)}</h3>
    <ol>
      {#each [holder, ...waiters] as one, position (displayBytes(one.key))}
        {@const { text, source } = contenderName(one, w, app.hidesValues)}
        <li data-testid="lock-contender">
          <button type="button" class="row-button" title={w('openKey', { key: displayBytes(one.key) })} onclick={() => open(one)}>
            <span class="xs" class:faint={position > 0} class:first={position === 0}>
              {position === 0 ? w(`first_${kind}`) : position}
            </span>
            <span class:med={source !== 'lease'}><ExactText shown={text} /></span>
            <span class="xs faint">
              {one.isForeign ? w('foreign') : w('revision', { revision: one.createRevision })}
            </span>
          </button>
        </li>
      {/each}
    </ol>
    {#if lock.waiting === 0}
      <p class="sm faint mt-2">{w('nobody')}</p>
    {:else if lock.waiting > waiters.length}
      <p class="sm faint mt-2">{w('more', { n: lock.waiting - waiters.length })}</p>
    {/if}
  </div>
  {#if holder.lease !== null}
    {@const id = holder.lease}
    {@const canRelease = onrevoke !== null && access.canWrite(holder.key)}
    <footer>
      {@render holders?.(id)}
      {#if canRelease && lock.isPossible}<p class="sm t-warn" data-testid="lock-possible">{w('possibleWarning')}</p>{/if}
      {#if canRelease}<p class="xs dim">{w('releaseText')}</p>{/if}
      <Button testid="lock-lease" onclick={() => onlease(id)}>{w('showLease')}</Button>
      {#if canRelease}
        <Button variant="danger" testid="lock-release" onclick={() => onrevoke?.(id, lock)}>{w('release')}</Button>
      {/if}
    </footer>
  {/if}
</section>

<style>
  .body {
    flex: 1;
    padding: var(--s-2) var(--gutter) var(--s-4);
    overflow: auto;
    overflow-wrap: anywhere;
  }
  h2 {
    margin: var(--s-1) 0 2px;
    font-weight: var(--weight-strong);
  }
  h3 {
    margin: var(--s-5) 0 var(--s-2);
    font-size: var(--text-md);
    font-weight: var(--weight-strong);
  }
  .line {
    display: flex;
    gap: 2px;
    height: 6px;
    margin-bottom: 6px;
  }
  .line > :first-child {
    background: var(--plot-2);
  }
  .line.stopped > :first-child {
    background: var(--warn);
  }
  .line > :last-child {
    flex: 1;
    background: var(--leader);
  }
  .line > .free:last-child {
    background: var(--bg-3);
  }
  .phases {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s-4);
    margin-bottom: var(--s-1);
    color: var(--fg-2);
  }
  .phases > :last-child {
    text-align: right;
  }
  b {
    display: block;
    color: var(--fg-1);
    font-weight: var(--weight-medium);
    font-variant-numeric: tabular-nums;
  }
  li button {
    display: grid;
    grid-template-columns: 40px minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--s-2);
    min-height: var(--h-row);
    padding: 2px 0;
    border-bottom: 1px solid var(--line-1);
    font-size: var(--text-sm);
  }
  .first {
    color: var(--leader);
    font-weight: var(--weight-medium);
  }
  footer {
    display: flex;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: var(--s-2);
    padding: var(--s-3) var(--gutter);
    border-top: 1px solid var(--line-1);
  }
  footer p {
    flex-basis: 100%;
  }
</style>
