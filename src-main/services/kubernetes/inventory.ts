import { prefixEnd } from '#base/bytes.ts';
import type { Inventory } from '#contract/kubernetes/inventory.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { scanVersions, type VersionScanOptions } from '../storage/version-scan.ts';
import { EncryptionTally } from './encryption-tally.ts';
import { InventoryTally, MAX_LISTED, topBy, worstOf } from './inventory-tally.ts';
import { type KeyHolder, objectReader, type ReadObject } from './read-object.ts';
import { below, readableRanges, type UserAccess } from './readable-ranges.ts';

/** Scans a store. For a restricted user, it scans the prefixes that the user may read. */
export async function takeInventory(
  { etcd, access, values }: { etcd: EtcdConnection; access: UserAccess; values: KeyHolder },
  store: string,
  options: Omit<VersionScanOptions, 'prefix'>,
): Promise<Inventory> {
  const readObject = await inventoryReader(values);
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
  const encryption = new EncryptionTally();
  for (const group of parts.flatMap((part) => part.encryption)) encryption.addGroup(group);
  return {
    cells: parts.flatMap((part) => part.cells),
    kinds: Object.fromEntries(parts.flatMap((part) => Object.entries(part.kinds))),
    largest: topBy(largest, (one) => one.currentBytes, MAX_LISTED),
    mostRewritten: topBy(mostRewritten, (one) => one.writes, MAX_LISTED),
    undecoded: worstOf(parts.flatMap((part) => part.undecoded)),
    undecodedCount: parts.reduce((sum, part) => sum + part.undecodedCount, 0),
    encryptedCount: parts.reduce((sum, part) => sum + part.encryptedCount, 0),
    encryption: encryption.report(),
    // The definitions may be among the keys that the user cannot read.
    withoutDefinition: isRestricted ? [] : parts.flatMap((part) => part.withoutDefinition),
    terminating: parts.flatMap((part) => part.terminating),
    historyMs: parts.find((part) => part.historyMs !== null)?.historyMs ?? null,
    revision: parts.at(-1)?.revision ?? 0,
    isRestricted,
  };
}

/** An object that stays encrypted although its key is loaded is not healthy. */
async function inventoryReader(values: KeyHolder): Promise<ReadObject> {
  const read = await objectReader(values);
  const loaded = (await values.settings()).decryptionKeys.map(
    ({ provider, keyName }) => `${provider} ${keyName}`,
  );
  return (key, value) => {
    const { decoded, problem } = read(key, value);
    const hasFailed = problem?.reason === 'encrypted' && loaded.includes(problem.detail);
    return { decoded, problem: hasFailed ? { ...problem, isUndecryptable: true } : problem };
  };
}
