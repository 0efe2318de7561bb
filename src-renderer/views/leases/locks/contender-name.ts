import { clientText } from '#common/clients/wording.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type { Contender } from '#contract/leases/locks.ts';
import { displayBytes, displayText } from '#lib/bytes.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { LockRole } from './locks-model.svelte.ts';
import type { locksMessages } from './messages.ts';

export interface ContenderName {
  /** Display text. */
  text: string;
  /** Where the name comes from. etcd knows only the lease. */
  source: 'client' | 'value' | 'otherKey' | 'lease' | 'foreign';
}

/** Names a contender by its client, where the nodes report that, and by what its keys reveal. */
export function contenderName(
  contender: Contender,
  w: MessageLookup<typeof locksMessages.en>,
  hidesValues: boolean,
): ContenderName {
  const { client } = contender;
  const name = nameByKeys(contender, w, hidesValues);
  if (client === undefined || name.source === 'foreign') return name;
  // Without a process, the client's name is that of a library, which all contenders may share.
  const isEnough = name.source === 'lease' && client.pid !== null;
  const text = isEnough ? clientText(client) : `${clientText(client)} · ${name.text}`;
  return { text, source: 'client' };
}

function nameByKeys(
  { key, value, otherKey, lease, isForeign }: Contender,
  w: MessageLookup<typeof locksMessages.en>,
  hidesValues: boolean,
): ContenderName {
  if (isForeign) return { text: displayBytes(key), source: 'foreign' };
  if (value.kind === 'text' && !hidesValues)
    return { text: displayText(value.text), source: 'value' };
  const last = otherKey === null ? undefined : displayBytes(otherKey).split('/').findLast(Boolean);
  if (last !== undefined) return { text: last, source: 'otherKey' };
  return { text: w('leaseName', { id: formatLeaseId(lease ?? '0') }), source: 'lease' };
}

/** Describes a lease's place in the queue of a lock. */
export function roleText(
  { lock, position }: LockRole,
  w: MessageLookup<typeof locksMessages.en>,
): string {
  return position === 0
    ? w('holds', { name: lock.id })
    : w('waits', { name: lock.id, n: position });
}
