import { flushSync } from 'svelte';
import { on } from 'svelte/events';
import type { KeyBrowser } from './key-browser.svelte.ts';

/** A screen reader clicks without a pointer. */
const INPUTS = ['keydown', 'pointerdown', 'click'] as const;

/**
 * Shows the key that the user has chosen before any further input is handled, so that no button or shortcut acts on the
 * previous key. Returns a function that stops listening.
 */
export function finishSwitchOnInput(browser: KeyBrowser): () => void {
  const handle = (event: Event): void => {
    if (!browser.isSwitching || movesCursor(event)) return;
    flushSync(() => browser.finishSwitch());
    if (!(event.target instanceof Node) || event.target.isConnected) return;
    // The control belonged to the previous key.
    event.preventDefault();
    event.stopPropagation();
  };
  const stops = INPUTS.map((type) => on(window, type, handle, { capture: true }));
  return () => {
    for (const stop of stops) stop();
  };
}

function movesCursor(event: Event): boolean {
  const isInList = event.target instanceof Element && event.target.matches('[role$=grid]');
  return isInList && event instanceof KeyboardEvent && /^(Arrow|Page|Home|End)/.test(event.key);
}
