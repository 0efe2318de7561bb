import { hasCode } from '#base/errors.ts';
import { summaryOf } from '#common/values/summary.ts';
import type { KeyChange, ValueSummary } from '#contract/history/history.ts';
import { readValues } from './entry.ts';
import type { HistorySource } from './events.ts';

/** Describes each change from its two values. A change whose previous value was compacted has no summary. */
export function readSummaries(
  { etcd, values }: HistorySource,
  changes: readonly Pick<KeyChange, 'key' | 'revision'>[],
  signal: AbortSignal,
): Promise<(ValueSummary | null)[]> {
  const summarize = async (change: (typeof changes)[number]) => {
    try {
      return await summaryOf(values, change.key, await readValues(etcd, change, signal));
    } catch (error) {
      if (!hasCode(error, 'Compacted')) throw error;
      return null;
    }
  };
  return Promise.all(changes.map(summarize));
}
