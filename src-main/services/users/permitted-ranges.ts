import type { KeyRange } from '#base/bytes.ts';
import { intersect, type Span, toSpan } from '#common/users/spans.ts';

/** Returns the parts of a range that lie in the spans, such as those that a user may read. */
export function within(range: KeyRange, spans: readonly Span[]): KeyRange[] {
  return intersect(spans, [toSpan(range.key, range.end)]).map(({ start, end }) => ({
    key: Buffer.from(start),
    end: Buffer.from(end ?? [0]),
  }));
}
