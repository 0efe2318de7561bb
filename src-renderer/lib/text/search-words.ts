/** The words of a search box, which are the same in every view. */
import { isFieldTerm } from '#common/changes/field-term.ts';
import { typedWords } from '#common/changes/typed-words.ts';
import { percentDecoded } from '#common/keys/percent-escapes.ts';
import { typedBytes } from '../bytes.ts';
import type { Span } from './key-parts.ts';
import { encodedSpan, wholeEscapes } from './url-names.ts';

export { typedWords };

/** Returns the words to look for in keys and values, with their `\xNN` escapes resolved. A field term has JSON's escapes. */
export function parseSearchWords(text: string): string[] {
  const decoder = new TextDecoder();
  const resolve = (word: string) => (isFieldTerm(word) ? word : decoder.decode(typedBytes(word)));
  return [...new Set(typedWords(text).map(resolve))];
}

/**
 * Returns where each word first occurs in a key from position `from`, or anywhere before that. A match in the decoded
 * text is preferred, because that is drawn.
 */
export function wordSpans(shown: string, words: readonly string[], from: number): Span[] {
  const decoded = percentDecoded(shown);
  return words.flatMap((word): Span[] => {
    const pattern = new RegExp(RegExp.escape(word), 'giu');
    const find = (text: string, start: number): Span | null => {
      pattern.lastIndex = start;
      const found = pattern.exec(text) ?? pattern.exec(text);
      return found && [found.index, found.index + found[0].length];
    };
    const inDecoded = find(decoded, percentDecoded(shown.slice(0, from)).length);
    if (inDecoded !== null) return [encodedSpan(shown, ...inDecoded)];
    const inStored = decoded === shown ? null : find(shown, from);
    return inStored === null ? [] : [wholeEscapes(shown, ...inStored)];
  });
}
