import { on } from 'svelte/events';
import type { KeyTabs } from './key-tabs.svelte.ts';

/**
 * Completes a double click on a row when its first click has opened the detail pane. The pane may now be under the
 * pointer, so the second click would miss the row and could press a button. Returns a function that stops listening.
 */
export function keepOnOpeningDoubleClick(tabs: KeyTabs): () => void {
  let wasClosed = false;
  const handle = (event: MouseEvent): void => {
    if (event.type === 'mousedown' && event.detail === 1) wasClosed = tabs.active === null;
    if (event.detail !== 2 || !wasClosed || tabs.active === null) return;
    event.preventDefault();
    event.stopPropagation();
    tabs.keep(tabs.active.key);
  };
  const types = ['mousedown', 'click', 'dblclick'] as const;
  const stops = types.map((type) => on(window, type, handle, { capture: true }));
  return () => {
    for (const stop of stops) stop();
  };
}
