import { needsDecoder } from '#common/values/sensitive.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import { isTooLarge, maskedSummaryOf, sizeSummaryOf } from '#common/values/summary-sizes.ts';
import type { ValueSummary } from '#contract/history/history.ts';

/** Describes the write of a file's entry over the value `before`, with secrets masked. */
export function summarizeEntry(
  { key, value: after, isSecret }: { key: Uint8Array; value: Uint8Array; isSecret?: boolean },
  before: Uint8Array | null,
): ValueSummary {
  const values = { before, after };
  if (isSecret) return maskedSummaryOf(values);
  // Only a decoder can mask the fields of a Kubernetes Secret, so a changed object gets only its sizes.
  const isObject =
    before !== null && [before, after].some((value) => needsDecoder([], { key, value }));
  return isObject && !isTooLarge(values) ? sizeSummaryOf(values) : plainSummaryOf(key, values);
}
