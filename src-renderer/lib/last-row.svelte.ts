import { tick } from 'svelte';
import { isFocusLost } from './lost-focus.ts';

/** Describes a list that disappears while it reloads. `back` restores the focus to it afterwards. */
export interface Reading {
  isReading: () => boolean;
  back: () => void;
}

/**
 * Calls `next` to move the focus when a focused list loses its last row. Must be called during component
 * initialisation.
 */
export function afterLastRow(hasRows: () => boolean, next: () => void, reading?: Reading): void {
  let had = false;
  let isLost = false;
  $effect(() => {
    const has = hasRows();
    const isReading = reading?.isReading() ?? false;
    void tick().then(() => {
      if (!isFocusLost()) isLost = false;
      else if (had && !has) isLost = true;
      had = has;
      if (!isLost || isReading) return;
      isLost = false;
      if (has) reading?.back();
      else next();
    });
  });
}
