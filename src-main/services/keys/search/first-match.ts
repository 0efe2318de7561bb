import type { TextMatch } from '#contract/keys/search.ts';

/** Limits on the context around a match and on the match itself, in UTF-16 code units. */
const CONTEXT_BEFORE = 40;
const CONTEXT_AFTER = 100;
const MAX_MATCH = 200;

const decoder = new TextDecoder();

export interface Needle {
  pattern: RegExp;
  isLatin1: boolean;
}

/** Returns the first match with its context, or null. The text is UTF-8, or with `isLatin1` one character per byte. */
export function firstMatch(pattern: RegExp, bytes: Uint8Array, isLatin1 = false): TextMatch | null {
  const text = isLatin1 ? Buffer.from(bytes).toString('latin1') : decoder.decode(bytes);
  const found = pattern.exec(text);
  if (found === null) return null;
  const end = found.index + found[0].length;
  return {
    before: text.slice(Math.max(0, found.index - CONTEXT_BEFORE), found.index),
    match: found[0].slice(0, MAX_MATCH),
    after: text.slice(end, end + CONTEXT_AFTER),
  };
}
