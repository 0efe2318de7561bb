/** The part of a summary that needs no parser, so that the window's first script contains none. */

import { equalBytes } from '#base/byte-order.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { ChangedValues, ValueSummary } from '#contract/history/history.ts';

/** Larger values get no summary, so that a page of the list stays fast. */
export const MAX_SUMMARY_VALUE_BYTES = 64 * 1024;
/** The summary of values up to this size takes about a millisecond in the slowest format. */
export const MAX_CHEAP_SUMMARY_BYTES = 2 * 1024;
export const NO_SUMMARY: CompareSummary = { left: null, right: null, lines: 0 };
export const MASKED: CompareSummary = { ...NO_SUMMARY, isMasked: true };

export function isTooLarge({ before, after }: ChangedValues): boolean {
  return Math.max(before?.length ?? 0, after?.length ?? 0) > MAX_SUMMARY_VALUE_BYTES;
}

/** Returns a summary without any text of the values. */
export function sizeSummaryOf({ before, after }: ChangedValues): ValueSummary {
  const sizesBytes = [before, after].flatMap((value) => value?.length ?? []);
  const isSame = before === null || after === null ? before === after : equalBytes(before, after);
  return { ...NO_SUMMARY, sizesBytes, isSame };
}

export function maskedSummaryOf(values: ChangedValues): ValueSummary {
  return { ...sizeSummaryOf(values), ...MASKED };
}
