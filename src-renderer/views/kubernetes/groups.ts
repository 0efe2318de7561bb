import type {
  EncryptionGroup,
  Inventory,
  InventoryCell,
  ObjectTotals,
} from '#contract/kubernetes/inventory.ts';

/** A table shows this many rows, and its filter finds the others. */
export const MAX_ROWS = 300;
export const CLEAR_TEXT = 'none';

export type Dimension = 'resource' | 'namespace';
export type SortColumn = keyof ObjectTotals | 'bytes' | 'name';

/** Limits objects to one resource, one namespace or both. The values are those of InventoryCell. */
export type Slice = Partial<Pick<InventoryCell, Dimension>>;

export interface Group extends ObjectTotals {
  /** The resource or namespace. */
  id: string | null;
  slice: Slice;
  bytes: number;
  /** The kind of a resource, if it is known, and otherwise the id. */
  name: string;
}

/** Sums the cells within a slice by resource or by namespace. */
export function groupBy({ cells, kinds }: Inventory, by: Dimension, within: Slice = {}): Group[] {
  const groups = new Map<string | null, Group>();
  for (const cell of cells) {
    if (within.resource !== undefined && cell.resource !== within.resource) continue;
    if (within.namespace !== undefined && cell.namespace !== within.namespace) continue;
    const id = cell[by];
    const group = groups.getOrInsertComputed(id, () => ({
      id,
      slice: { ...within, [by]: id },
      name: by === 'resource' ? kindOf(kinds, cell.resource) : (id ?? ''),
      count: 0,
      currentBytes: 0,
      historyBytes: 0,
      writes: 0,
      bytes: 0,
    }));
    group.count += cell.count;
    group.currentBytes += cell.currentBytes;
    group.historyBytes += cell.historyBytes;
    group.bytes += cell.currentBytes + cell.historyBytes;
    group.writes += cell.writes;
  }
  return [...groups.values()];
}

export function kindOf(kinds: Inventory['kinds'], resource: string): string {
  return Object.hasOwn(kinds, resource) ? (kinds[resource] as string) : resource;
}

/** Sorts names in ascending order, and numbers in descending order. */
export function sortGroups(groups: readonly Group[], column: SortColumn): Group[] {
  return groups.toSorted(
    (a, b) => (column === 'name' ? 0 : b[column] - a[column]) || a.name.localeCompare(b.name),
  );
}

/** Returns the key prefix of a slice that has a resource. */
export function prefixOf(store: string, { resource, namespace }: Slice): string {
  if (!resource) return store;
  return `${store}${resource}/${namespace ? `${namespace}/` : ''}`;
}

/** Formats a number of writes as a rate per minute, or as it is if the period is unknown. */
export function formatWrites(writes: number, historyMs: number | null): string {
  const rate = historyMs === null ? writes : (writes * 60_000) / historyMs;
  if (rate > 0 && rate < 0.1) return '< 0.1';
  return rate.toLocaleString('en-US', { maximumFractionDigits: rate < 10 ? 1 : 0 });
}

/** In a route, the name of a KMS plugin selects the objects of all its keys. */
export function encryptionNameOf({ provider, keyName }: EncryptionGroup): string {
  return provider === '' ? CLEAR_TEXT : `${provider}:${keyName}`;
}

export function encryptionIdOf(group: EncryptionGroup): string {
  const name = encryptionNameOf(group);
  return group.keyId === undefined ? name : `${name}:${group.keyId ?? ''}`;
}

/** Returns the parameters with which Keys opens a key in its folder. */
export function routeOfKey(key: string): { prefix: string; key: string } {
  return { prefix: key.slice(0, key.lastIndexOf('/') + 1), key };
}
