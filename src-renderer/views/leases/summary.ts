/** The sentences in the header of the view. */
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { type LeaseTable, MAX_MARKED } from './lease-table.svelte.ts';
import type { LocksModel } from './locks/locks-model.svelte.ts';
import type { locksMessages } from './locks/messages.ts';
import type { leasesMessages } from './messages.ts';

export interface Sentence {
  text: string;
  tone?: 'warn' | 'danger';
}

type Words = MessageLookup<typeof leasesMessages.en>;

/** After the first load, fewer unread leases than this are read too quickly to show their progress. */
const MIN_SHOWN_BACKLOG = 50;

export function keysText(count: number, w: Words): string {
  return count === 0 ? w('keyNone') : w('keyCount', { n: count });
}

/** Returns what Select all has left out, or nothing. */
export function omissionText({ omission, marked }: LeaseTable, w: Words): string {
  return omission === null ? '' : w(`omitted_${omission}`, { n: marked.size, max: MAX_MARKED });
}

/** Returns the totals, and then what needs attention. */
export function leasesSummary(table: LeaseTable, w: Words): Sentence[] {
  const { living, read, keysRead, keys, states } = table.counts;
  const isEveryLease = table.scope === undefined;
  // The empty list says this itself, unless it still shows expired leases.
  if (living === 0)
    return isEveryLease && table.items.length > 0 ? [{ text: w('statusNone') }] : [];
  const n = table.total;
  const areKeysKnown = keysRead === living && living >= n;
  const text = areKeysKnown
    ? w('statusSummary', { n, keys: keysText(keys, w) })
    : w('statusLeases', { n });
  const sentences: Sentence[] = [{ text }];
  if (table.clock.isFrozen) return sentences;
  const { stopped = 0, overdue = 0, renewing = 0, keptAlive = 0 } = states;
  const overdueKey = table.areStatesComplete ? 'statusOverdue' : 'statusOverdueAtLeast';
  const stoppedKey = table.areStatesComplete ? 'statusStopped' : 'statusStoppedAtLeast';
  if (overdue > 0) sentences.push({ text: w(overdueKey, { n: overdue }), tone: 'danger' });
  if (table.clock.isPaused) return [...sentences, { text: w('statusPaused'), tone: 'warn' }];
  // A client that stopped before the view was opened has never been seen renewing.
  if (table.expiringCount > overdue + (table.isPart ? 0 : stopped)) {
    const expiringKey = table.areStatesComplete ? 'statusExpiring' : 'statusExpiringAtLeast';
    sentences.push({ text: w(expiringKey, { n: table.expiringCount }), tone: 'warn' });
  }
  if (table.isPart) return [...sentences, { text: w('statusPart') }];
  if (stopped > 0) sentences.push({ text: w(stoppedKey, { n: stopped }), tone: 'warn' });
  // The header already marks the rows of an earlier visit as updating.
  if (table.showsEarlier) return sentences;
  const isLoading = living - read >= (table.hasReadAll ? MIN_SHOWN_BACKLOG : 1);
  if (isLoading) sentences.push({ text: w('statusReading', { count: read, total: living }) });
  else if (renewing + keptAlive === n && table.areStatesComplete && isEveryLease)
    sentences.push({ text: w('statusRenewing', { n }) });
  return sentences;
}

export function locksSummary(
  locks: LocksModel,
  l: MessageLookup<typeof locksMessages.en>,
): Sentence[] {
  const { list, items } = locks;
  if (list === null) return [];
  const waiting = items.reduce((sum, lock) => sum + lock.waiting, 0);
  const states = items.map((lock) => locks.stateOf(lock));
  const stopped = states.filter((state) => state === 'stopped').length;
  const overdue = states.filter((state) => state === 'overdue').length;
  const sentences: Sentence[] = [];
  const summary = list.isPartial || list.isLoading ? 'summaryAtLeast' : 'summary';
  if (items.length > 0) sentences.push({ text: l(summary, { held: items.length, waiting }) });
  if (overdue > 0) sentences.push({ text: l('overdue', { n: overdue }), tone: 'danger' });
  if (stopped > 0) sentences.push({ text: l('stopped', { n: stopped }), tone: 'warn' });
  const { checked, leases } = list;
  if (checked < leases) sentences.push({ text: l('checking', { checked, leases }) });
  return sentences;
}
