/** Implements `raftdeck leases`. */

import { prefixEnd, startsWith } from '#base/bytes.ts';
import { CodedError } from '#base/errors.ts';
import { clientText } from '#common/clients/wording.ts';
import { isLockKey } from '#common/leases/lock-keys.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type { LeaseTime } from '#contract/leases/lease-time.ts';
import type { Contender, Lock, LockList } from '#contract/leases/locks.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './keys/escaping.ts';
import { jsonLine } from './keys/read.ts';
import { type ClusterFlags, type Target, withCluster } from './keys/target/cluster.ts';
import { EXIT_FAILURE, EXIT_OK, type Output } from './output/output.ts';
import { table } from './output/table.ts';

/** Enough to hide the round trips to a distant cluster, and below the 512 calls that the app accepts at a time. */
const CONCURRENCY = 500;
/** Up to this many keys of a prefix are read without comparing their number with that of the leases. */
const FEW_KEYS = 100;
const OVERDUE_NOTE =
  'An overdue lease keeps its keys and locks until the server revokes it. If it stays overdue, check the cluster for alarms.\n';

export interface LeasesFlags extends ClusterFlags, EscapeOptions {
  prefix?: string;
  json?: true;
}

interface Lease extends LeaseTime {
  id: string;
  /** null if the user may not read them. */
  keys: Uint8Array[] | null;
}

interface LeaseIds {
  ids: string[];
  /** Exceeds the number of `ids` if the list is incomplete. */
  total: number;
}

/** A lease's place in the queue of a lock or election. The holder is at position 0. */
interface Claim {
  lock: Lock;
  position: number;
  client: Contender['client'];
}

/** Fails after printing if leases or locks may be missing. */
export function listLeases(flags: LeasesFlags, output: Output): Promise<number> {
  const prefix = flags.prefix === undefined ? null : parseArgument(flags.prefix, flags);
  return withCluster(flags, output, async (target) => {
    const { ids, total } = await (prefix?.length ? readIdsBelow(target, prefix) : readIds(target));
    const all = await readLeases(target, ids);
    const { locks, isPartial } = await readLocks(target, all);
    const leases = all.filter(
      ({ keys }) => prefix === null || keys?.some((key) => startsWith(key, prefix)),
    );
    const claims = claimsByLease(locks);
    const claimsOf = ({ id }: Lease) => claims.get(id) ?? [];
    if (flags.json) await output.write(leases.map((one) => toJson(one, claimsOf(one))).join(''));
    else if (leases.length === 0) output.err('No leases.\n');
    else {
      const rows = leases.map((lease) => toRow(lease, claimsOf(lease), flags));
      await output.write(
        table([['LEASE', 'TTL', 'GRANTED', 'KEYS', 'FIRST KEY', 'LOCKS'], ...rows]),
      );
    }
    if (leases.some(({ overdueSeconds }) => overdueSeconds !== undefined)) output.err(OVERDUE_NOTE);
    if (ids.length < total) output.err(`Only ${ids.length} of ${total} leases are listed.\n`);
    if (locks.some(({ waiters, waiting }) => waiters.length < waiting)) {
      output.err('A lock has so many waiters that only the first ones are marked.\n');
    }
    if (isPartial) {
      output.err('Some keys and locks are missing, because of permissions or their number.\n');
    }
    return ids.length < total || isPartial ? EXIT_FAILURE : EXIT_OK;
  });
}

/** Returns the leases of the keys with a prefix, or all leases if they are fewer than those keys or the keys are unreadable. */
async function readIdsBelow(target: Target, prefix: Uint8Array): Promise<LeaseIds> {
  const { client, clusterId } = target;
  // This sends no request, but fails for a store without leases.
  await client.call('leases.ofDeletions', { clusterId, deletions: [] });
  const { count } = await client
    .call('keys.count', { clusterId, key: prefix, rangeEnd: prefixEnd(prefix) })
    .catch((error: unknown) => {
      if (!(error instanceof CodedError) || error.code !== 'PermissionDenied') throw error;
      return { count: Number.POSITIVE_INFINITY };
    });
  const all = count > FEW_KEYS ? await readIds(target) : null;
  if (all !== null && all.total < count) return all;
  const ids = new Set<string>();
  await client.follow('keys.scan', { clusterId, prefix, detail: 'leases' }, ({ rows }) => {
    for (const { lease } of rows) if (lease !== null) ids.add(lease);
    return false;
  });
  return { ids: [...ids], total: ids.size };
}

async function readIds({ client, clusterId }: Target): Promise<LeaseIds> {
  let found = { ids: [] as string[], total: 0 };
  await client.follow('leases.follow', { clusterId, read: 'none' }, ({ added, total }) => {
    found = { ids: added.split(' ').filter(Boolean), total };
    return true;
  });
  return found;
}

/** Returns the leases that still exist, the first to expire first. */
async function readLeases({ client, clusterId }: Target, ids: string[]): Promise<Lease[]> {
  const leases: Lease[] = [];
  await inParallel(ids, CONCURRENCY, async (id) => {
    try {
      leases.push({ id, ...(await client.call('leases.keys', { clusterId, id })) });
    } catch (error) {
      const code = error instanceof CodedError ? error.code : null;
      if (code === 'NotFound') return;
      if (code !== 'PermissionDenied') throw error;
      const left = await client.call('leases.ttl', { clusterId, id });
      if (left !== null) leases.push({ id, ...left, keys: null });
    }
  });
  const left = ({ ttl, overdueSeconds = 0 }: Lease) => ttl - overdueSeconds;
  return leases.sort((a, b) => left(a) - left(b) || a.id.localeCompare(b.id));
}

/** Returns the locks in which these leases take part. */
async function readLocks(
  { client, clusterId }: Target,
  leases: readonly Lease[],
): Promise<Pick<LockList, 'locks' | 'isPartial'>> {
  const hasUnread = leases.some(({ keys }) => keys === null);
  const ids = leases.flatMap(({ id, keys }) => (keys?.some((key) => isLockKey(key, id)) ? id : []));
  if (ids.length === 0) return { locks: [], isPartial: hasUnread };
  let found = { locks: [] as Lock[], isPartial: true };
  await client.follow('leases.locks', { clusterId, ids }, (list) => {
    found = list;
    return list.isLoading !== true;
  });
  return { locks: found.locks, isPartial: found.isPartial || hasUnread };
}

function claimsByLease(locks: readonly Lock[]): Map<string | null, Claim[]> {
  const claims = new Map<string | null, Claim[]>();
  for (const lock of locks) {
    for (const [position, { lease, client }] of [lock.holder, ...lock.waiters].entries()) {
      claims.set(lease, [...(claims.get(lease) ?? []), { lock, position, client }]);
    }
  }
  return claims;
}

function toJson(lease: Lease, claims: readonly Claim[]): string {
  const { id, ttl, grantedTtl, overdueSeconds, keys } = lease;
  const locks = claims.map(({ lock, position, client }) => ({
    ...asText('name', lock.name),
    kind: lock.kind,
    isHolder: position === 0,
    position,
    waiting: lock.waiting,
    client: client && { name: client.name, pid: client.pid },
  }));
  return jsonLine({
    id,
    ttl,
    grantedTtl,
    overdueSeconds,
    keys: keys?.map((key) => asText('key', key)) ?? null,
    locks,
  });
}

function toRow(lease: Lease, claims: readonly Claim[], escaping: EscapeOptions): string[] {
  const { id, ttl, grantedTtl, overdueSeconds, keys } = lease;
  const locks = claims.map(({ lock, position }) => {
    const name = formatBytes(lock.name, escaping);
    if (position > 0) return `waits for ${name} (position ${position})`;
    const waiting = lock.waiting === 0 ? '' : ` (${lock.waiting} waiting)`;
    return `${lock.kind === 'lock' ? 'holds' : 'leads'} ${name}${waiting}`;
  });
  const first = keys?.[0] === undefined ? '-' : formatBytes(keys[0], escaping);
  const left = overdueSeconds === undefined ? `${ttl} s` : `overdue by ${overdueSeconds} s`;
  const count = String(keys?.length ?? '?');
  const client = claims[0]?.client;
  const subject = client === undefined ? '' : `${clientText(client)} `;
  return [formatLeaseId(id), left, `${grantedTtl} s`, count, first, subject + locks.join(', ')];
}
