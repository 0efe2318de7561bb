import type { KeyRow } from '#contract/keys/rows.ts';
import { isDeleteKey } from '#lib/keyboard.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import type { RowTarget } from './row-target.ts';

/** The row actions shared by the list and the tree. */
export interface RowCommands {
  deleteMarked(): void;
  change(target: RowTarget, kind: BulkKind): void;
  menu(target: RowTarget, at: DOMRect): void;
}

export function targetOf(row: KeyRow | undefined): RowTarget | null {
  return row === undefined ? null : { kind: 'key', row };
}

/** Handles Delete, F2 and Esc for the selection or the cursor row. Returns whether the event was handled. */
export function onRowKey(
  event: KeyboardEvent,
  target: RowTarget | null,
  browser: KeyBrowser,
  commands: RowCommands,
): boolean {
  if (isDeleteKey(event) && browser.selection.count > 0) commands.deleteMarked();
  else if (isDeleteKey(event) && target !== null) commands.change(target, 'delete');
  else if (event.key === 'F2' && target !== null) commands.change(target, 'move');
  else if (event.key === 'Escape' && browser.selection.count > 0) browser.selection.clear();
  else if (event.key === 'Escape' && browser.results.scan.state === 'running')
    browser.results.scan.cancel();
  // At a past revision, Esc returns to the present instead.
  else if (event.key === 'Escape' && browser.opened.key !== null && browser.past === null)
    browser.closeKey();
  else return false;
  event.preventDefault();
  return true;
}
