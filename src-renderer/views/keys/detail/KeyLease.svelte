<!-- The part of the metadata line that links to the key's lease and counts it down. -->
<script lang="ts">
import type { ClusterAccess } from '#api/client.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { useApp, useMessages } from '#lib/context.ts';
import { formatTtl } from '#lib/format.ts';
import { poll } from '#lib/poll.ts';
import { Scheduler } from '#lib/scheduler.ts';
import { whileShown } from '#lib/shown.svelte.ts';
import { keysMessages } from '../messages.ts';
import { LeaseClock, READ_EVERY_MS } from './lease-clock.svelte.ts';
import { keyDetailMessages } from './messages.ts';

interface Props extends ClusterAccess {
  lease: string;
  /** Whether the key is shown at a past revision. Its lease may have expired since. */
  isPast: boolean;
  /** Called when the lease has expired, which has probably deleted the key. */
  onexpired: () => void;
}

const { client, clusterId, lease, isPast, onexpired }: Props = $props();
const app = useApp();
const viewMessages = useMessages(keysMessages);
const w = useMessages(keyDetailMessages);

/** Below this, the remaining time is highlighted as about to expire. */
const EXPIRING_SECONDS = 5;
/** Servers revoke an expired lease after a short delay. */
const GRACE_MS = 700;

let clock = $state.raw<LeaseClock | null>(null);
const left = $derived(clock?.secondsLeft(app.nowMs) ?? null);
const isOver = $derived(clock !== null && (clock.hasEnded || left === 0));

// Poll the lease while its key is shown, because any client can renew it.
whileShown(() => {
  if (isPast) {
    clock = null;
    return;
  }
  const next = new LeaseClock(client, clusterId, lease);
  clock = next;
  void next.read();
  const stop = poll(refresh, READ_EVERY_MS, READ_EVERY_MS);
  return () => {
    stop();
    next.dispose();
  };
});
whileShown(() => {
  if (!isOver) return;
  const rereading = new Scheduler(() => void refresh(), GRACE_MS);
  rereading.schedule();
  return () => rereading.cancel();
});

/** Reads the lease again, and also the key once the countdown is over. The lease may be renewed, overdue or gone. */
async function refresh(): Promise<void> {
  if (isOver) onexpired();
  await clock?.read();
}

const leftText = $derived.by(() => {
  if (clock === null) return '';
  if (clock.hasEnded) return w('leaseEnded');
  const overdue = clock.secondsOverdue(app.nowMs);
  if (overdue !== null) return w('leaseOverdue', { time: formatTtl(overdue, app.i18n.language) });
  if (left === null) return '';
  const time = formatTtl(left, app.i18n.language);
  const granted = clock.grantedTtl;
  return granted === null
    ? w('leaseLeft', { left: time })
    : w('leaseOf', { left: time, granted: formatTtl(granted, app.i18n.language) });
});
</script>

<span class="fact">
  {viewMessages('lease')}
  <button type="button" class="link mono" onclick={() => app.navigate('leases', { id: lease })}>{formatLeaseId(lease)}</button>
  <span class="num" class:t-danger={left !== null && left < EXPIRING_SECONDS} data-testid="key-lease-left">{leftText}</span>
</span>
