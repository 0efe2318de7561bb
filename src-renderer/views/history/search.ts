/**
 * Interprets the search field. The server can filter its history only by a prefix, so words filter the loaded rows.
 * The text of the field always starts with the applied prefix.
 */
import { displayBytes } from '#lib/bytes.ts';
import { typedWords } from '#lib/text/search-words.ts';
import type { HistoryRow } from './list/rows.ts';
import type { HistoryQuery } from './query.ts';

type AppliedPrefix = Pick<HistoryQuery, 'prefix' | 'isKey'>;

/** Returns the text after the applied prefix, or null if the text does not have that prefix as a word of its own. */
function restOf(text: string, { prefix }: AppliedPrefix): string | null {
  const rest = text.slice(prefix.length);
  return prefix !== '' && text.startsWith(prefix) && /^(\s|$)/.test(rest) ? rest : null;
}

/** Returns whether the applied prefix or key is still valid for an edited text. */
export function keepsPrefix(text: string, applied: AppliedPrefix): boolean {
  return applied.isKey ? restOf(text, applied) !== null : text.startsWith(applied.prefix);
}

/** Returns the prefix that Enter applies: a first word that starts or ends with a slash. Null if there is none to apply. */
export function prefixToApply(text: string, applied: AppliedPrefix): string | null {
  const [first = ''] = text.split(/\s/, 1);
  const isPath = first.startsWith('/') || first.endsWith('/');
  return isPath && restOf(text, applied) === null && first.startsWith(applied.prefix)
    ? first
    : null;
}

export function searchWords(text: string, applied: AppliedPrefix): string[] {
  return typedWords((restOf(text, applied) ?? text).toLowerCase());
}

/** Returns the rows that have every word in their named keys or in their summary. */
export function matchingRows(
  rows: readonly HistoryRow[],
  words: readonly string[],
): readonly HistoryRow[] {
  if (words.length === 0) return rows;
  return rows.filter(({ entry }) => {
    const keys = entry?.changes.map(({ key }) => displayBytes(key)) ?? [];
    const text = [...keys, entry?.summary?.left, entry?.summary?.right].join('\n').toLowerCase();
    return words.every((word) => text.includes(word));
  });
}
