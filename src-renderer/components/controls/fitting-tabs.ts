/**
 * Returns the tabs that fit into `availablePx`, in their order and always with the active one. Those in `previous` come
 * first, so that selecting a visible tab does not move the tabs under the pointer. Nearer tabs fill the remaining space.
 */
export function fittingTabs<T>(
  tabs: readonly T[],
  active: T | null,
  widthOf: (tab: T) => number,
  availablePx: number,
  previous: readonly T[],
): T[] {
  const at = active === null ? 0 : tabs.indexOf(active);
  const rank = (tab: T) =>
    Math.abs(tabs.indexOf(tab) - at) + (tab === active || previous.includes(tab) ? 0 : tabs.length);
  const chosen = new Set<T>();
  let freePx = availablePx;
  for (const tab of tabs.toSorted((a, b) => rank(a) - rank(b))) {
    if (chosen.size > 0 && widthOf(tab) > freePx) continue;
    chosen.add(tab);
    freePx -= widthOf(tab);
  }
  return tabs.filter((tab) => chosen.has(tab));
}
