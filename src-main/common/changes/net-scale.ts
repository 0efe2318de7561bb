import { MAX_NET_SCALE } from '#contract/history/history.ts';

const GROWTH = 4;

/**
 * Returns the scale of the next page of net changes, for a caller that reads all of them. Every page counts and sorts
 * all keys, so pages of one size would make the cost quadratic.
 */
export function nextNetScale(scale: number): number {
  return Math.min(GROWTH * scale, MAX_NET_SCALE);
}
