/** Completes a message that a pager, systemctl or the end of a paste has cut in the middle of a rule's phrase. */
import { RULES } from './rules/index.ts';

/** A shorter beginning, in characters or as a share of the phrase, could also belong to another message. */
const MIN_KNOWN_CHARS = 12;
const MIN_KNOWN_SHARE = 0.6;
/** less marks a cut with ">". systemctl puts an ellipsis before the last few characters. */
const CUT_MARK = /(?:(?:\.\.\.|…).{0,12}|[>`])$/;
/** Everything in a pattern's source that is not literal text. */
const SYNTAX = /\\[a-z]|\[[^\]]*\]|\{[\d,]+\}|\(\?<?[:!=]|.\?|[\\()|^$.*+]/i;

/** The possible endings for each beginning of a phrase. */
const ENDINGS: ReadonlyMap<string, Set<string>> = listEndings();
const MAX_KNOWN_CHARS = Math.max(...[...ENDINGS.keys()].map(({ length }) => length));

function listEndings(): Map<string, Set<string>> {
  const endings = new Map<string, Set<string>>();
  const sources = RULES.map(({ pattern }) => pattern.source.replaceAll(' ?', ' ').toLowerCase());
  for (const phrase of sources.flatMap((source) => source.split(SYNTAX))) {
    const shortest = Math.max(MIN_KNOWN_CHARS, Math.ceil(phrase.length * MIN_KNOWN_SHARE));
    for (let length = shortest; length < phrase.length; length++) {
      const known = phrase.slice(0, length);
      endings.getOrInsertComputed(known, () => new Set()).add(phrase.slice(length));
    }
  }
  return endings;
}

/** Returns the texts that the message may have had. It returns none if the message does not end within a phrase. */
export function listCompletions(message: string): string[] {
  const kept = message.replace(CUT_MARK, '');
  const end = kept.slice(-MAX_KNOWN_CHARS).toLowerCase();
  for (let from = 0; from <= end.length - MIN_KNOWN_CHARS; from++) {
    const endings = ENDINGS.get(end.slice(from));
    if (endings === undefined) continue;
    // Without a mark, a message that ends with a whole word may be complete.
    const isCut = kept !== message || [...endings].every((ending) => /^\w/.test(ending));
    return isCut ? [...endings].map((ending) => kept + ending) : [];
  }
  return [];
}
