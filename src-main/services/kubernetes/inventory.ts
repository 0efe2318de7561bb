import { prefixEnd } from '#base/bytes.ts';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { scanVersions, type VersionScanOptions } from '../storage/version-scan.ts';
import { InventoryTally, MAX_LISTED, topBy } from './inventory-tally.ts';
import { type Decrypter, objectReader } from './read-object.ts';
import { below, readableRanges, type UserAccess } from './readable-ranges.ts';

/** Scans a store. For a restricted user, it scans the prefixes that the user may read. */
export async function takeInventory(
  { etcd, access, values }: { etcd: EtcdConnection; access: UserAccess; values: Decrypter },
  store: string,
  options: Omit<VersionScanOptions, 'prefix'>,
): Promise<Inventory> {
  const readObject = await objectReader(values);
  const { ranges, isRestricted } = await readableRanges(etcd, access, below(store), options.signal);
  const parts: ReturnType<InventoryTally['report']>[] = [];
  for (const { key: prefix } of ranges.filter(({ key, end }) => prefixEnd(key).equals(end))) {
    const { collector } = await scanVersions(
      etcd,
      { ...options, prefix },
      (bounds) => new InventoryTally(store, bounds, readObject),
    );
    parts.push(collector.report());
  }
  const largest = parts.flatMap((part) => part.largest);
  const mostRewritten = parts.flatMap((part) => part.mostRewritten);
  return {
    cells: parts.flatMap((part) => part.cells),
    kinds: Object.fromEntries(parts.flatMap((part) => Object.entries(part.kinds))),
    largest: topBy(largest, (one) => one.currentBytes, MAX_LISTED),
    mostRewritten: topBy(mostRewritten, (one) => one.writes, MAX_LISTED),
    undecoded: parts.flatMap((part) => part.undecoded).slice(0, MAX_LISTED),
    undecodedCount: parts.reduce((sum, part) => sum + part.undecodedCount, 0),
    historyMs: parts.find((part) => part.historyMs !== null)?.historyMs ?? null,
    revision: parts.at(-1)?.revision ?? 0,
    isRestricted,
  };
}
