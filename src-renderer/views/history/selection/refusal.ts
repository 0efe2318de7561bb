import { keyCount } from '#common/changes/run-rules.ts';
import { writeMessages } from '#components/overlays/write-messages.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { useAccess } from '#lib/access.svelte.ts';
import { useMessages, useT } from '#lib/context.ts';
import { type HistoryRow, namedKeys } from '../list/rows.ts';

type Refusal = (rows: readonly HistoryRow[], needed: 'some' | 'all') => string | null;

/**
 * Returns a function that explains why the keys of some rows cannot be written, or returns null. Keys that a row does
 * not name may be writable. Call it during component initialisation.
 */
export function useRefusal(cluster: () => ClusterSummary): Refusal {
  const t = useT();
  const w = useMessages(writeMessages);
  const access = useAccess();
  return (rows, needed) => {
    if (cluster().readOnly) return t('cluster.readOnlyWhy');
    const keys = namedKeys(rows);
    const hasUnnamed = rows.some(
      ({ entry }) => entry === null || entry.isNet || keyCount(entry) > entry.changes.length,
    );
    const isAllowed =
      needed === 'all'
        ? keys.every((key) => access.canWrite(key))
        : keys.some((key) => access.canWrite(key)) || (hasUnnamed && access.canWriteSome());
    return isAllowed ? null : w('notAllowed', { user: access.user?.name ?? '' });
  };
}
