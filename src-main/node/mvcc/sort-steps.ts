import type { Steps } from './pacer.ts';

/** The built-in sort handles this many items in well under a millisecond. */
const RUN_ITEMS = 256;
/** Merging this many items costs about as much as reading one row. */
const STEP_ITEMS = 16;

/** A stable merge sort that can be interrupted. */
export function* sortSteps<T>(items: T[], compare: (a: T, b: T) => number): Steps<T[]> {
  if (items.length <= RUN_ITEMS) return items.sort(compare);
  const middle = items.length >> 1;
  const left = yield* sortSteps(items.slice(0, middle), compare);
  const right = yield* sortSteps(items.slice(middle), compare);
  for (let at = 0, l = 0, r = 0; at < items.length; at++) {
    const isLeft =
      r === right.length || (l < left.length && compare(left[l] as T, right[r] as T) <= 0);
    items[at] = (isLeft ? left[l++] : right[r++]) as T;
    if (at % STEP_ITEMS === 0) yield 0;
  }
  return items;
}
