import type { KeyRow } from '../../../../src-main/contract/keys/rows.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import type { KeyBrowser } from '../key-browser.svelte.ts';
import type { RowTarget } from './row-target.ts';

/** What can be asked for at a row: the same in the list, in the tree and among the results of a search. */
export interface RowCommands {
  deleteMarked(): void;
  change(target: RowTarget, kind: BulkKind): void;
  /** Enter on the key that is open. */
  edit(): void;
  menu(target: RowTarget, at: DOMRect): void;
}

export function targetOf(row: KeyRow | undefined): RowTarget | null {
  return row === undefined ? null : { kind: 'key', row };
}

/** Whether it was a key for the selection, or for the row with the cursor. */
export function onRowKey(
  event: KeyboardEvent,
  target: RowTarget | null,
  browser: KeyBrowser,
  commands: RowCommands,
): boolean {
  if (event.key === 'Delete' && browser.markedCount > 0) commands.deleteMarked();
  else if (event.key === 'Delete' && target !== null) commands.change(target, 'delete');
  else if (event.key === 'F2' && target !== null) commands.change(target, 'move');
  else if (event.key === 'Escape' && browser.markedCount > 0) browser.clearMarks();
  else return false;
  event.preventDefault();
  return true;
}
