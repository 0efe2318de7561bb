/** Names the rows of the list. */

import { keyCount } from '#common/changes/run-rules.ts';
import { sharedFolder } from '#common/keys/folders.ts';
import type { keysOperationsMessages } from '#components/operations/messages.ts';
import { operationTitle } from '#components/operations/operation-title.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { displayBytes } from '#lib/bytes.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import { wordSpans } from '#lib/text/search-words.ts';
import type { FoldedRow } from '../runs/folded-rows.svelte.ts';

/** The length of each prefix in the title of a bulk operation. */
export const TITLE_CHARS = 60;
/** A row for several keys names this many after the first. */
const MAX_OTHER_KEYS = 2;

export interface RowLabel {
  /** The operation, or '' for the write of another client. */
  title: string;
  /** The key after the title, or '' if the title names the written keys. */
  key: string;
  /** Some of the row's other keys, without the folder that they share with `key`. */
  others: string[];
  /** The number of keys beyond those. */
  more: number;
}

/** Of several keys, the label starts with the first that contains most of the lower-case `words`. */
export function labelOf(
  w: MessageLookup<typeof keysOperationsMessages.en>,
  row: FoldedRow,
  all: readonly KeyOperation[],
  words: readonly string[] = [],
): RowLabel {
  const { entry, operation } = row;
  const rows = row.members?.slice(0, row.run?.key ? 1 : 1 + MAX_OTHER_KEYS) ?? [row];
  const keys = rows.flatMap((one) => one.entry?.changes.map(({ key }) => key) ?? []);
  const counts = keys.map((key) => wordSpans(displayBytes(key), words, 0).length);
  const found = keys[counts.indexOf(Math.max(...counts))];
  const named = nameKeys(
    found ?? operation?.edit?.key ?? new Uint8Array(),
    keys,
    entry === null ? 0 : keyCount(entry),
  );
  if (operation === null) return { title: '', ...named };
  if (operation.edit !== undefined) {
    // The key is drawn separately, so that it is cut only if it does not fit.
    const edit = { ...operation.edit, key: new Uint8Array(), count: 1 };
    return { title: operationTitle(w, { ...operation, edit }, all, TITLE_CHARS).trim(), ...named };
  }
  const isNamedByTitle =
    operation.action !== null ||
    (operation.kind === 'undo' && entry !== null && keyCount(entry) > 1);
  const title = operationTitle(w, operation, all, TITLE_CHARS);
  return isNamedByTitle ? { title, key: '', others: [], more: 0 } : { title, ...named };
}

/** Returns the names after the first key. The row also has the number of keys, so an ellipsis stands for the rest. */
export function listOthers({ others, more }: RowLabel): string {
  return (more === 0 ? others : [...others, '…']).join(', ');
}

function nameKeys(
  first: Uint8Array,
  keys: readonly Uint8Array[],
  count: number,
): Omit<RowLabel, 'title'> {
  const others = keys.filter((key) => key !== first).slice(0, MAX_OTHER_KEYS);
  const { length } = others.reduce(sharedFolder, first);
  return {
    key: displayBytes(first),
    // The root is not left out, and a key that is named like the folder has nothing after it.
    others: others.map((key) =>
      displayBytes(length > 1 && key.length > length ? key.subarray(length) : key),
    ),
    more: Math.max(0, count - 1 - others.length),
  };
}
