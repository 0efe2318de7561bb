/** Arranges the rows of the list below their folders, and keeps them in place while the user reads them. */
import { type FolderGroup, groupByFolder } from '#lib/text/key-folders.ts';
import { hasSortValue, type LeaseItem, type SortColumn } from './lease-item.ts';

export interface Layout {
  rows: readonly LeaseItem[];
  groups: readonly FolderGroup[];
  /** The rows differ from the sorted and filtered ones, because they are held. */
  isBehind: boolean;
}

export const NO_ROWS: Layout = { rows: [], groups: [], isBehind: false };

/** Lays out sorted rows. The groups are reused if no name has changed, because most changes are renewals. */
export function sortedLayout(rows: readonly LeaseItem[], sort: SortColumn, before: Layout): Layout {
  if (sort !== 'key') return { rows, groups: [], isBehind: false };
  const isSame =
    !before.isBehind &&
    before.groups.length > 0 &&
    rows.length === before.rows.length &&
    rows.every(({ name }, index) => name === before.rows[index]?.name);
  return { rows, groups: isSame ? before.groups : groupsOf(rows, 0), isBehind: false };
}

/**
 * Keeps the rows and headings of `before` where they are, and appends the new rows of `sorted`. A row that is still
 * loading has no place to keep. `current` returns the latest item of a lease.
 */
export function heldLayout(
  sorted: readonly LeaseItem[],
  sort: SortColumn,
  before: Layout,
  current: (item: LeaseItem) => LeaseItem,
): Layout {
  const held = before.rows.filter((item) => hasSortValue(item, sort)).map(current);
  const ids = new Set(held.map(({ row }) => row.id));
  const added = sorted.filter(({ row }) => !ids.has(row.id));
  const rows = [...held, ...added];
  const kept = before.groups.filter(({ to }) => to <= held.length);
  const groups = [...kept, ...(sort === 'key' ? groupsOf(added, held.length) : [])];
  const isBehind = rows.some(
    ({ row, goneAtMs }, index) => goneAtMs !== null || row.id !== sorted[index]?.row.id,
  );
  return { rows, groups, isBehind };
}

function groupsOf(rows: readonly LeaseItem[], offset: number): FolderGroup[] {
  const names = rows.map(({ name }) => name);
  return groupByFolder(names).map((group) => ({
    ...group,
    from: group.from + offset,
    to: group.to + offset,
  }));
}
