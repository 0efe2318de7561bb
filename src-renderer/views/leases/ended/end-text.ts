import type { EndedLease } from '#contract/leases/ended.ts';
import { formatWhen, joinSentences } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { leasesMessages } from '../messages.ts';

/** Returns what was observed of a lease's end. */
export function describeEnd(
  { cause, lastSeenAtMs, goneAtMs, renewedAtMs, mayHaveRenewedLater }: EndedLease,
  w: MessageLookup<typeof leasesMessages.en>,
  nowMs: number,
): string {
  if (lastSeenAtMs === null) return w('endUnobserved');
  const when = (atMs: number) => formatWhen(atMs, nowMs);
  const [from, to] = [when(lastSeenAtMs), when(goneAtMs)];
  const renewed = mayHaveRenewedLater ? 'endRenewedBeforeGap' : 'endRenewed';
  const sentences = [
    renewedAtMs === null ? w('endNeverRenewed') : w(renewed, { time: when(renewedAtMs) }),
    from === to ? w('endAt', { time: to }) : w('endBetween', { from, to }),
  ];
  if (cause === 'ended') sentences.push(w('endUnknown'));
  return joinSentences(...sentences);
}
