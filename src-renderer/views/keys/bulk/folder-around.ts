import type { BulkScope } from '#contract/keys/bulk.ts';
import { commonFolder } from '#lib/common-folder.ts';

/** Returns the prefix shared by all keys in a scope: its own prefix, or else their common folder. */
export function folderAround(scope: BulkScope, separator: Uint8Array): Uint8Array {
  if (scope.kind === 'keys') return commonFolder(scope.keys, separator);
  if (scope.kind === 'several') {
    return commonFolder([...scope.ranges.map(({ prefix }) => prefix), ...scope.keys], separator);
  }
  if (scope.rangeEnd === undefined) return scope.prefix;
  return commonFolder([scope.prefix, scope.rangeEnd], separator);
}
