/** Finds the place that was being read in another layout or version of a text, without retaining that text. */
import { tokensOf } from '#lib/text/json-text.ts';
import type { Language } from './languages.ts';

export interface TextPlace {
  /** The index of the JSON token or, in any other language, of the line. */
  part: number;
  /** The number of characters before the position in that part. An escape counts as one. */
  characters: number;
}

/** Matches one UTF-16 unit of a JSON string, which may be an escape. */
export const CHARACTER = /\\u[\da-f]{4}|\\.|./gis;

function* splitParts(text: string, language: Language): Generator<{ from: number; to: number }> {
  let at = 0;
  for (const part of language === 'json' ? tokensOf(text) : text.split('\n')) {
    const from = text.indexOf(part, at);
    yield { from, to: from + part.length };
    at = from + part.length + (language === 'json' ? 0 : 1);
  }
}

export function placeOf(text: string, language: Language, at: number): TextPlace {
  let part = 0;
  for (const { from, to } of splitParts(text, language)) {
    if (to >= at) return { part, characters: text.slice(from, at).replace(CHARACTER, '.').length };
    part++;
  }
  return { part, characters: 0 };
}

export function offsetOf(text: string, language: Language, place: TextPlace): number {
  let { part, characters } = place;
  for (const { from, to } of splitParts(text, language)) {
    if (part-- > 0) continue;
    for (const { index } of text.slice(from, to).matchAll(CHARACTER)) {
      if (characters-- === 0) return from + index;
    }
    return to;
  }
  return text.length;
}
