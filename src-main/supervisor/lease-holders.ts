/** Reads the ledgers of a cluster's nodes. That needs no node, so it also works if they hang or have been killed. */
import { idToHex } from '#base/bytes.ts';
import {
  groupByLease,
  type Hold,
  hasExited,
  isCommand,
  isExtended,
  readLedgers,
} from '#base/lease-ledger.ts';
import { isLeaseExpiryPaused, leasePauseFile, leasePauseStartMs } from '#base/lease-pause.ts';
import type { LeaseHolder, Withdrawal } from '#contract/clusters/lease-holders.ts';

/** Lists the processes that have granted or renewed a lease, whose ID is in hex. Without a pause there are none. */
export function listHolders(clusterDir: string, lease: string): LeaseHolder[] {
  const file = leasePauseFile(clusterDir);
  if (!isLeaseExpiryPaused(file)) return [];
  const sinceMs = leasePauseStartMs(file) ?? 0;
  const holds = readLedgers(file)
    .flatMap(({ writtenAtMs, holds }) => (writtenAtMs >= sinceMs ? holds : []))
    .filter(({ id }) => BigInt.asUintN(64, BigInt(id)) === BigInt(`0x${lease}`));
  return toHolders(holds.filter(({ process }) => process !== undefined));
}

/** Finds the clients whose last TTL was the long one, unless they are known to have exited. */
export function findUntold(clusterDir: string, nowMs = Date.now()): Withdrawal {
  const ledgers = readLedgers(leasePauseFile(clusterDir));
  const holds = groupByLease(ledgers.flatMap(({ holds }) => holds));
  // A reconnected client is sent the TTLs of other clients' leases too, and ignores them.
  const heirs = ledgers
    .flatMap(({ heirs = [] }) => heirs)
    .filter((heir) => holds.get(heir.id)?.some((hold) => maySucceed(heir, hold)));
  for (const heir of heirs) holds.get(heir.id)?.push(heir);
  const untold = [...holds.values()].flatMap((ofLease) =>
    ofLease.filter(
      (hold) =>
        isExtended(hold, nowMs) &&
        !hold.isWithdrawn &&
        !isCommand(hold) &&
        !ofLease.some((later) => hasSucceeded(later, hold)),
    ),
  );
  const untoldClients = toHolders(untold).filter(({ hasExited }) => hasExited !== true);
  return untoldClients.length === 0 ? {} : { untoldClients };
}

function maySucceed(later: Hold, hold: Hold): boolean {
  if (later.process && hold.process) return later.process.pid === hold.process.pid;
  return later.client === hold.client;
}

/** Returns true if the same client has got a later TTL. Without its process, only a renewal identifies it. */
function hasSucceeded(later: Hold, hold: Hold): boolean {
  const isLater = later.sinceMs > (hold.extendedAtMs ?? Number.POSITIVE_INFINITY);
  const isIdentified = later.isRenewed || Boolean(later.process && hold.process);
  return isLater && isIdentified && maySucceed(later, hold);
}

function toHolders(holds: readonly Hold[]): LeaseHolder[] {
  const holders = new Map<number | string, LeaseHolder>();
  for (const { id, client = '', process } of holds) {
    const key = process?.pid ?? client;
    const holder = holders.getOrInsertComputed(key, () => ({
      name: process?.name || (client.replace(/^[\da-f.:]*:/, '').split(' ')[0] ?? ''),
      pid: process?.pid ?? null,
      leases: [],
      hasExited: process === undefined ? null : hasExited(process),
    }));
    const lease = idToHex(BigInt(id));
    if (!holder.leases.includes(lease)) holder.leases.push(lease);
  }
  return [...holders.values()];
}
