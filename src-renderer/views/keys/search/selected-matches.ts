/** Relates the keys of a bulk action to the search that found them. */
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import type { KeyScan } from './key-scan.svelte.ts';

export interface SelectedMatches {
  /** The revision at which the values matched. A key that was written later may no longer match. */
  matchedAt?: number | undefined;
  /** The scope has all the matches that are shown, but the search has found more. */
  hasMore?: boolean;
}

/** `marked` has the selected rows by their keys in hex. They may come from an earlier run of the search. */
export function selectedMatches(
  scope: BulkScope,
  scan: KeyScan,
  marked: ReadonlyMap<string, KeyRow>,
): SelectedMatches {
  // A single key is the one that the user is looking at, in its current state.
  if (scope.kind === 'prefix' || (scope.kind === 'keys' && scope.keys.length < 2)) return {};
  const shown = new Map(scan.hits.map(({ row }) => [row.key.toHex(), row]));
  const names = scope.keys.map((key) => key.toHex());
  const revisions = names.flatMap((name) => {
    const row = shown.get(name) ?? marked.get(name);
    return (row && scan.foundAt(row)) ?? [];
  });
  const dependsOnValues = scan.plan?.inValues === true && revisions.length > 0;
  const hasAll = names.filter((name) => shown.has(name)).length === shown.size;
  return {
    matchedAt: dependsOnValues ? Math.min(...revisions) : undefined,
    hasMore: hasAll && scan.progress?.isCapped === true,
  };
}
