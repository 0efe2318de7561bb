/** The menu item that searches for the field at the cursor of an open JSON value. */
import { isFieldTerm } from '#common/changes/field-term.ts';
import { typedWords } from '#common/changes/typed-words.ts';
import { contextOfExcerpt } from '#common/values/credentials.ts';
import { hideWords } from '#common/values/hidden-words.ts';
import { isMaskedText } from '#common/values/preview.ts';

/** Longer texts do not fit into the search field, or into a search. */
const MAX_TERM_CHARS = 1_000;

/** A line, by its offsets in the viewer's text. */
export interface ViewerLine {
  text: string;
  from: number;
  to: number;
}

export type FieldSearch = { term: string } | { refusal: 'noFieldAtCursor' | 'fieldMasked' };

/**
 * `isRevealed` tells whether the value needed Reveal. A masked field is refused, because the search field, the address
 * and the Back list would show it.
 */
export function fieldSearchOf(
  key: Uint8Array,
  { text, from, to }: ViewerLine,
  isRevealed: boolean,
): FieldSearch {
  if (isRevealed) return { refusal: 'fieldMasked' };
  const [term = '', ...others] = to - from > MAX_TERM_CHARS ? [] : typedWords(text.slice(from, to));
  if (!isFieldTerm(term) || others.length > 0) return { refusal: 'noFieldAtCursor' };
  const isMasked =
    isMaskedText(key, contextOfExcerpt(text, from, to)) || hideWords(term, text) !== term;
  return isMasked ? { refusal: 'fieldMasked' } : { term };
}
