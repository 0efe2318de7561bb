/** The tabs from index `from` up to, but not including, index `to`. */
export interface TabRange {
  from: number;
  to: number;
}

/**
 * Returns the adjacent tabs that fit into `availablePx`, always including the active one. The range starts at
 * `previousFrom` if it can, so that selecting a visible tab does not move the tabs under the pointer.
 */
export function fittingTabs(
  widthsPx: readonly number[],
  active: number,
  availablePx: number,
  previousFrom: number,
): TabRange {
  const fits = (from: number, to: number) =>
    widthsPx.slice(from, to).reduce((sum, width) => sum + width, 0) <= availablePx;
  let from = Math.min(previousFrom, active);
  let to = active + 1;
  while (from < active && !fits(from, to)) from++;
  while (to < widthsPx.length && fits(from, to + 1)) to++;
  while (from > 0 && fits(from - 1, to)) from--;
  return { from, to };
}
