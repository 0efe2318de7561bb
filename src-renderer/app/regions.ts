import { focusPart } from '#lib/lost-focus.ts';

/** The regions that F6 moves the focus through, in layout order. */
const REGIONS = ['.cluster-list', '.nav', '.main'] as const;
const FOCUSABLE =
  'a[href], button, input, select, textarea, [tabindex="0"]:not([aria-disabled="true"])';

function isVisible(element: HTMLElement): boolean {
  return element.checkVisibility({ visibilityProperty: true });
}

/** Returns the element to focus in a region: the current link or row, or else the first control. */
function entryOf(region: Element): HTMLElement | undefined {
  const current = region.querySelector<HTMLElement>('a[aria-current], button[aria-current]');
  if (current !== null && isVisible(current)) return current;
  return [...region.querySelectorAll<HTMLElement>(FOCUSABLE)].find(isVisible);
}

/** Moves the focus to the next or previous region that can take it. */
export function stepRegion(root: ParentNode, by: 1 | -1): void {
  const regions = REGIONS.flatMap((selector) => [...root.querySelectorAll(selector)]);
  const at = regions.findIndex((region) => region.contains(document.activeElement));
  const from = at === -1 && by === -1 ? 0 : at;
  for (let step = 1; step <= regions.length; step++) {
    const next = regions[(from + step * by + regions.length * step) % regions.length];
    const entry = next === undefined ? undefined : entryOf(next);
    if (entry === undefined) continue;
    entry.focus();
    return;
  }
}

/** Moves the focus into the view, after navigation by keyboard. */
export function enterView(root: ParentNode): void {
  const place = root.querySelector<HTMLElement>('.main');
  const at = document.activeElement;
  if (place !== null && (at === place || !place.contains(at))) focusPart(place, true);
}

const LISTS = ':is([role="grid"], [role="treegrid"], [role="listbox"])[tabindex="0"]';

/** Forwards an arrow key from a focused region to its first list. Returns false if the key was not handled. */
export function forwardToFirstList({ key, target }: KeyboardEvent): boolean {
  if (key !== 'ArrowDown' && key !== 'ArrowUp') return false;
  if (!(target instanceof HTMLElement) || target.dataset.entered === undefined) return false;
  const list = [...target.querySelectorAll<HTMLElement>(LISTS)].find(isVisible);
  list?.focus();
  list?.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
  return list !== undefined;
}
