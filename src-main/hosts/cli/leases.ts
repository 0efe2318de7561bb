/** Implements `raftdeck leases`. */

import { startsWith } from '#base/bytes.ts';
import { clientText } from '#common/clients/wording.ts';
import { isLockKey } from '#common/leases/lock-keys.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type { ListedLease as Lease } from '#contract/leases/leases.ts';
import type { Contender, Lock, LockList } from '#contract/leases/locks.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './keys/escaping.ts';
import { type LeaseRow, leaseTable } from './lease-table.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from './output/output.ts';
import { columnsOf } from './output/terminal.ts';
import { type ClusterFlags, type Target, withCluster } from './target/cluster.ts';

const OVERDUE_NOTE =
  'An overdue lease keeps its keys and locks until the server revokes it. If it stays overdue, check the cluster for alarms.\n';

export interface LeasesFlags extends ClusterFlags, EscapeOptions {
  prefix?: string;
  json?: true;
}

/** A lease's place in the queue of a lock or election. The holder is at position 0. */
interface Claim {
  lock: Lock;
  position: number;
  client: Contender['client'];
}

/** Fails after printing if keys or locks may be missing. */
export function listLeases(flags: LeasesFlags, output: Output): Promise<number> {
  const prefix = flags.prefix === undefined ? null : parseArgument(flags.prefix, flags);
  return withCluster(flags, output, async (target) => {
    const all = await readLeases(target, prefix ?? new Uint8Array());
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
      await output.write(leaseTable(rows, columnsOf(process.stdout)));
    }
    if (leases.some(({ overdueSeconds }) => overdueSeconds !== undefined)) output.err(OVERDUE_NOTE);
    if (locks.some(({ waiters, waiting }) => waiters.length < waiting)) {
      output.err('A lock has so many waiters that only the first ones are marked.\n');
    }
    if (isPartial) {
      output.err('Some keys and locks are missing, because of permissions or their number.\n');
    }
    return isPartial ? EXIT_FAILURE : EXIT_OK;
  });
}

/** Returns the leases, the first to expire first. */
async function readLeases({ client, clusterId }: Target, prefix: Uint8Array): Promise<Lease[]> {
  const leases: Lease[] = [];
  await client.follow('leases.list', { clusterId, prefix }, (lease) => {
    leases.push(lease);
    return false;
  });
  const left = ({ ttl, overdueSeconds = 0 }: Lease) => ttl - overdueSeconds;
  return leases.sort((a, b) => left(a) - left(b) || (a.id < b.id ? -1 : 1));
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
      claims.getOrInsert(lease, []).push({ lock, position, client });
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

function toRow(lease: Lease, claims: readonly Claim[], escaping: EscapeOptions): LeaseRow {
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
  const numbers = [formatLeaseId(id), left, `${grantedTtl} s`, count];
  return { numbers, firstKey: first, locks: subject + locks.join(', ') };
}
