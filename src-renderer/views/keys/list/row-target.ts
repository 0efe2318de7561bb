import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';

/** The key or folder that a row represents. */
export type RowTarget = { kind: 'key'; row: KeyRow } | { kind: 'folder'; prefix: Uint8Array };

/** Returns the scope of a bulk operation on a row. */
export function scopeOf(target: RowTarget): BulkScope {
  if (target.kind === 'key') return { kind: 'keys', keys: [target.row.key] };
  return { kind: 'prefix', prefix: target.prefix };
}
