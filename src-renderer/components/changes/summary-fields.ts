// Separates the field names in a summary from its values.

import type { CompareSummary } from '#contract/compare/compare.ts';
import type { ValueSummary } from '#contract/history/history.ts';

type Summary = CompareSummary | ValueSummary;

/** A field's path with its colon, and its value. A quoted line has no path. */
export const FIELD = /^(?!")(\S+:) (.+)$/s;

/** Returns a summary that has only the names of the changed fields. The start of a created or deleted value has none. */
export function withoutValues(summary: Summary, isChanged: boolean): Summary {
  const { left, right, maskedField, others = [], manager: _, ...rest } = summary as ValueSummary;
  if (left === null && right === null && !summary.isMasked) return { ...rest, left, right };
  const hidden = { ...rest, left: null, right: null, isMasked: true as const };
  const fields = [maskedField ?? nameOf(summary), ...others.map(nameOf)].filter(
    (name) => name !== undefined,
  );
  if (!isChanged || summary.isText || fields.length === 0) return hidden;
  // The count of further differences assumes that one field is named.
  const lines = summary.lines - fields.length + 1;
  return { ...hidden, lines, maskedField: [...new Set(fields)].join(', ') };
}

/** Only the left side names a field that both sides have. */
function nameOf({ left, right }: Pick<Summary, 'left' | 'right'>): string | undefined {
  return FIELD.exec(left ?? right ?? '')?.[1]?.slice(0, -1);
}
