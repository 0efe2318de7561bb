import { fieldTermEnd, isFieldTerm } from './field-term.ts';

/** A word, or a phrase in double quotes. Quotes inside a word are literal, as in `"port":`. */
const WORD = /"([^"]+)"(?=\s|$)|\S+/g;
/** The commas and closing brackets that are copied with the lines of a JSON value. */
const AFTER_FIELD = /[\s,}\]]*/y;

/**
 * Splits the text of a search into words, phrases and field terms, in the same way for every view and for the command
 * line.
 */
export function typedWords(text: string): string[] {
  const words = new Set<string>();
  WORD.lastIndex = 0;
  for (let found = WORD.exec(text); found !== null; found = WORD.exec(text)) {
    const end = fieldTermEnd(text, found.index);
    words.add(end < 0 ? (found[1] ?? found[0]) : text.slice(found.index, end));
    if (end < 0) continue;
    AFTER_FIELD.lastIndex = end;
    WORD.lastIndex = end + (AFTER_FIELD.exec(text)?.[0].length ?? 0);
  }
  return [...words];
}

export function hasFieldTerm(text: string): boolean {
  return typedWords(text).some(isFieldTerm);
}
