/** Names the rows of the list. */

import { keyCount } from '#common/changes/run-rules.ts';
import { foldersOfName } from '#common/keys/folders.ts';
import type { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle } from '#components/operations/operation-title.ts';
import type { HistoryEntry } from '#contract/history/history.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes } from '#lib/bytes.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import { bytesOf, nameOf } from '../folders.ts';
import type { FoldedRow } from '../runs/folded-rows.svelte.ts';
import { kindOf } from './rows.ts';

/** The length of each prefix in the title of a bulk operation. */
export const TITLE_CHARS = 60;

export interface RowLabel {
  /** The operation, or '' for the write of another client. */
  title: string;
  /** The key after the title, or '' if the title names the written keys or they share no folder. */
  key: string;
}

/** Of several keys, the label has the first that contains most of the lower-case `words`. A deletion or a run names its folder. */
export function labelOf(
  w: MessageLookup<typeof keysOperationsMessages.en>,
  row: FoldedRow,
  all: readonly KeyOperation[],
  words: readonly string[] = [],
): RowLabel {
  const { entry, operation } = row;
  if (row.run && entry?.folder) return { title: '', key: displayBytes(entry.folder) };
  const keys = entry?.changes.map(({ key }) => key) ?? [];
  const matchCount = (key: Uint8Array) => wordSpans(displayBytes(key), words, 0).length;
  const counts = keys.map(matchCount);
  const found = keys[counts.indexOf(Math.max(...counts))];
  const key = displayBytes(found ?? operation?.edit?.key ?? new Uint8Array());
  if (operation === null) {
    const folder = entry && kindOf(row) === 'deleted' ? folderOf(entry) : undefined;
    // The folder must not hide why a search has found the row.
    const namesFolder = folder !== undefined && matchCount(folder) >= Math.max(...counts);
    return { title: '', key: namesFolder ? displayBytes(folder) : key };
  }
  if (operation.edit !== undefined) {
    // The key is drawn separately, so that it is cut only if it does not fit.
    const edit = { ...operation.edit, key: new Uint8Array(), count: 1 };
    return { title: operationTitle(w, { ...operation, edit }, all, TITLE_CHARS).trim(), key };
  }
  const isNamedByTitle =
    operation.action !== null ||
    (operation.kind === 'undo' && entry !== null && keyCount(entry) > 1);
  return { title: operationTitle(w, operation, all, TITLE_CHARS), key: isNamedByTitle ? '' : key };
}

/** Returns the deepest folder of several keys, whichever separator they use. It is undefined for a single key, and for the root. */
function folderOf({ prefix, folder }: HistoryEntry): Uint8Array | undefined {
  if (prefix === undefined || (folder?.length ?? 0) > 1) return folder;
  const name = foldersOfName(nameOf(prefix)).at(-1);
  return name === undefined ? undefined : bytesOf(name);
}
