// Finds the values whose row in a list is masked, entirely or in part. Their details wait for Reveal.

import { HIDDEN } from '#common/values/hidden-words.ts';
import { isMaskedInLists, plainPreview } from '#common/values/preview.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import type { StoredValue } from '#contract/values/decoded.ts';

/** Returns whether the preview of a value that needs no decoder has a mask. */
export function hasMaskedPreview({ key, value }: StoredValue): boolean {
  return isMaskedInLists(key, value) || plainPreview(key, value).text.includes(HIDDEN);
}

/** Returns whether the summary of a change between values that need no decoder has a mask. */
export function hasMaskedSummary(before: StoredValue, after: StoredValue): boolean {
  const summary = plainSummaryOf(after.key, { before: before.value, after: after.value });
  const texts = [summary, ...(summary.others ?? [])].flatMap(({ left, right }) => [left, right]);
  return summary.isMasked === true || texts.some((text) => text?.includes(HIDDEN));
}
