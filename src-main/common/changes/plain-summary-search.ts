/** Is loaded by the first search that needs it, because the window's first script must not contain the parsers. */
import { plainSummaryOf } from '../values/summary.ts';
import type { Change, SummarySearch } from './summary-search.ts';

/** The values must need no decoder. */
export function areInPlainSummary(words: readonly SummarySearch[], change: Change): boolean {
  const summary = plainSummaryOf(change.key, change);
  return words.every((word) => word.isInSummary(summary));
}
