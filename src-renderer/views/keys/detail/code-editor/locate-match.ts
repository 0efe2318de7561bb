/** Finds a search's match in a value that is displayed in another layout than the one that was searched. */
import type { TextMatch } from '#contract/keys/search.ts';
import { utf8Encode } from '#lib/bytes.ts';

/** The number of occurrences whose context is compared. The match is usually the first. */
export const MAX_OCCURRENCES = 5_000;

/** What may differ between the two texts: first only spaces, and then also punctuation, as between JSON and YAML. */
const LAYOUTS = [String.raw`\s`, String.raw`[^\p{L}\p{N}]`];
const PUNCTUATION = /[^\p{L}\p{N}]/gu;
/** Indentation can make the context this many times longer. */
const CONTEXT_GROWTH = 4;

/** Returns the occurrence with the most similar context, or null. It never runs the user's pattern, which may not finish. */
export function locateMatch(text: string, found: TextMatch): { from: number; to: number } | null {
  for (const layout of LAYOUTS) {
    const characters = [...found.match.replace(new RegExp(layout, 'gu'), '')];
    if (characters.length === 0) continue;
    const literals = characters.map((one) => `\\u{${one.codePointAt(0)?.toString(16)}}`);
    const best = bestOccurrence(text, new RegExp(literals.join(`${layout}*`), 'giu'), found);
    if (best !== null) return best;
  }
  return null;
}

/** Returns the offset of a match in stored bytes, or -1. */
export function locateBytes(value: Uint8Array, { match }: TextMatch): number {
  const single = new TextDecoder('latin1');
  const sought = { before: '', match: single.decode(utf8Encode(match)), after: '' };
  return locateMatch(single.decode(value), sought)?.from ?? -1;
}

function bestOccurrence(text: string, pattern: RegExp, found: TextMatch) {
  const [before, after] = [lettersOf(found.before).reverse(), lettersOf(found.after)];
  const match = lettersOf(found.match).join('');
  let best: { from: number; to: number } | null = null;
  let bestScore = -1;
  let count = 0;
  for (const { 0: occurrence, index: from } of text.matchAll(pattern)) {
    const to = from + occurrence.length;
    const lead = text.slice(Math.max(0, from - found.before.length * CONTEXT_GROWTH), from);
    const tail = text.slice(to, to + found.after.length * CONTEXT_GROWTH);
    const score =
      sharedLength(before, lettersOf(lead).reverse()) +
      sharedLength(after, lettersOf(tail)) +
      Number(lettersOf(occurrence).join('') === match && found.before + found.after !== '');
    if (score > bestScore) [best, bestScore] = [{ from, to }, score];
    if (score > before.length + after.length || ++count >= MAX_OCCURRENCES) break;
  }
  return best;
}

function lettersOf(text: string): string[] {
  return [...text.replace(PUNCTUATION, '')];
}

function sharedLength(a: readonly string[], b: readonly string[]): number {
  const differsAt = a.findIndex((letter, index) => letter !== b[index]);
  return differsAt === -1 ? a.length : differsAt;
}
