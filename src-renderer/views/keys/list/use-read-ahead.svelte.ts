import { untrack } from 'svelte';
import type { KeyRow } from '#contract/keys/rows.ts';
import { Scheduler } from '#lib/scheduler.ts';
import type { KeysModel } from '../keys-model.svelte.ts';

/** The pointer must rest on a row for this long, so that the rows that it only crosses are not read. */
const HOVER_MS = 50;

interface List {
  /** Returns the index of the row whose key is open or about to be, or -1. */
  selected(): number;
  /** Returns undefined for a folder, and for a row that has not loaded. */
  rowAt(index: number): KeyRow | undefined;
}

/**
 * Reads the values of the row under the pointer and of the cursor's next row, and returns the `onpoint` of the list. Must
 * be called during component initialisation.
 */
export function useReadAhead(
  { browser, previews }: KeysModel,
  list: List,
): (index: number, isPressed: boolean) => void {
  const sizeOf = (row: KeyRow | undefined): number | undefined =>
    row && (row.valueBytes ?? previews.of(row)?.valueBytes);
  const read = (index: number): void => {
    const row = list.rowAt(index);
    const bytes = sizeOf(row);
    if (row !== undefined && bytes !== undefined) browser.readAhead(row, bytes);
  };

  let previous = -1;
  let step = 1;
  const next = $derived.by(() => {
    const selected = list.selected();
    if (selected < 0) return -1;
    if (selected !== previous) step = selected === previous - 1 ? -1 : 1;
    previous = selected;
    return selected + step;
  });
  const isNextDue = $derived(!browser.opened.isSwitching && sizeOf(list.rowAt(next)) !== undefined);
  $effect(() => {
    const index = next;
    if (isNextDue) untrack(() => read(index));
  });

  let pointed = -1;
  const resting = new Scheduler(() => read(pointed), HOVER_MS);
  $effect(() => () => resting.cancel());
  return (index, isPressed) => {
    pointed = index;
    if (isPressed) read(index);
    else resting.schedule();
  };
}
