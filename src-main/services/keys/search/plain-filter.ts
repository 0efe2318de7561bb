/**
 * A fast prefilter that searches a whole encoded response for a plain text. Most pages of a large cluster have no
 * match, so their keys need not be matched one by one.
 */
import { parseFieldTerm } from '#common/changes/field-term.ts';
import { isPlain, type MatchQuery } from './key-matcher.ts';

/** Non-ASCII letters that case-fold to "s" and "k". */
const ODD_LETTERS = ['\u017f', '\u212a'];
/**
 * Bytes converted to a string at a time. Longer strings cost several times more per byte, because V8 puts them in its
 * large-object space.
 */
const PIECE_BYTES = 64 * 1024;

/** Returns the prefilter, or null if the query needs each text to be matched individually. */
export function plainFilter(query: MatchQuery): ((bytes: Buffer) => boolean) | null {
  const text = parseFieldTerm(query.text)?.name ?? query.text;
  // The replacement character stands for invalid bytes, so it does not appear in the raw bytes.
  if (!isPlain(query) || query.isLatin1 || text.includes('\ufffd')) return null;
  const hasCase = text.toLowerCase() !== text.toUpperCase();
  if (!query.foldCase || !hasCase) return (bytes) => bytes.includes(text);
  if (Buffer.byteLength(text) !== text.length) return null;
  const pattern = new RegExp(RegExp.escape(text), 'i');
  const mayBeOdd = /[sk]/i.test(text);
  return (bytes) => {
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
      // Overlap the next piece, so that a match across the boundary is found.
      const end = at + PIECE_BYTES + text.length - 1;
      if (pattern.test(bytes.toString('latin1', at, end))) return true;
    }
    return mayBeOdd && ODD_LETTERS.some((letter) => bytes.includes(letter));
  };
}
