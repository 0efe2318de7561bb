/** Quotes an entry that depends on the encoding, so that the user can see whether the chosen one is right. */
import { isAscii } from 'node:buffer';
import { displayBytes } from '#common/escapes.ts';
import { hideWords } from '#common/values/hidden-words.ts';
import { isMaskedInLists, isMaskedText } from '#common/values/preview.ts';
import type { FileEntry } from './entry.ts';

const EXCERPT_CHARS = 60;
/** How many characters are quoted before the first one outside ASCII. */
const CONTEXT_CHARS = 20;

/** Returns `key = value`, or undefined for an entry that is all ASCII or must be masked. */
export function encodingExample({ key, value, isSecret }: FileEntry): string | undefined {
  if ((isAscii(key) && isAscii(value)) || isSecret || isMaskedInLists(key, value)) return undefined;
  const shown = excerptOf(displayBytes(value));
  if (isMaskedText(key, shown)) return undefined;
  return `${excerptOf(displayBytes(key))} = ${hideWords(shown)}`;
}

function excerptOf(text: string): string {
  const from = Math.max(0, text.search(/[^ -~]/) - CONTEXT_CHARS);
  const to = from + EXCERPT_CHARS;
  return `${from > 0 ? '…' : ''}${text.slice(from, to).toWellFormed()}${to < text.length ? '…' : ''}`;
}
