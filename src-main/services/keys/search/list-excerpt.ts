/** Applies the masks of a list to the excerpt that a search shows of a value. */
import { contextOfExcerpt } from '#common/values/credentials.ts';
import {
  findHidden,
  isNamedText,
  printHidden,
  surroundingsOf,
} from '#common/values/hidden-words.ts';
import { isMaskedInLists, isMaskedText } from '#common/values/preview.ts';
import type { TextMatch } from '#contract/keys/search.ts';

const MASKED: TextMatch = { before: '', match: '', after: '', isMasked: true };
/** The text on each side of an excerpt that is searched for the credentials that the excerpt may repeat. */
const SURROUNDING_CHARS = 2_000;

/**
 * Returns the first of the `matches`, which belong to the spellings of one value. It is masked if a list would mask the
 * start of the value, or the surroundings of any match. A hidden word stays hidden, except for a part that the user has typed.
 */
export function listExcerpt(
  key: Uint8Array,
  spellings: readonly Uint8Array[],
  matches: readonly (TextMatch | null)[],
  isMatchTyped: boolean,
): TextMatch {
  if (spellings.some((bytes) => isMaskedInLists(key, bytes))) return MASKED;
  const excerpts = matches.flatMap((found, i) =>
    found ? locate(new TextDecoder().decode(spellings[i]), found) : [],
  );
  const [first] = excerpts;
  const isMasked = excerpts.some(({ text, from, to }) =>
    isMaskedText(key, contextOfExcerpt(text, from, to)),
  );
  return first === undefined || isMasked ? MASKED : withHiddenWords(first, isMatchTyped);
}

interface Excerpt {
  text: string;
  found: TextMatch;
  from: number;
  to: number;
}

function locate(text: string, found: TextMatch): Excerpt {
  const from = text.indexOf(found.before + found.match);
  const matchEnd = from + found.before.length + found.match.length;
  return { text, found, from, to: text.indexOf(found.after, matchEnd) + found.after.length };
}

function withHiddenWords({ text, found, from, to }: Excerpt, isMatchTyped: boolean): TextMatch {
  const offset = Math.max(0, from - SURROUNDING_CHARS);
  const around = text.slice(offset, to + SURROUNDING_CHARS);
  const hidden = findHidden(around, { ...surroundingsOf([around]), hasNames: isNamedText(text) });
  const print = (part: string, start: number) =>
    printHidden(around, hidden, start - offset, start - offset + part.length);
  return {
    before: print(found.before, from),
    match: isMatchTyped ? found.match : print(found.match, from + found.before.length),
    after: print(found.after, to - found.after.length),
  };
}
