/** A word, or a phrase in double quotes. Quotes inside a word are literal, as in `"port":`. */
const WORD = /"([^"]+)"(?=\s|$)|\S+/g;

/** Splits the text of a search, in the same way for every view and for the command line. */
export function typedWords(text: string): string[] {
  return [...new Set([...text.matchAll(WORD)].map(([word, phrase]) => phrase ?? word))];
}
