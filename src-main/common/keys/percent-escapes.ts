/**
 * Reads URL-encoded keys, such as those of Dubbo's registry, for display and search. A key is decoded only once, and its
 * decoded text never identifies it.
 */

import { orElse } from '#base/or-else.ts';
import { hasHidden } from '../escapes.ts';

/** The escapes of one character, as a half-open range. */
export interface PercentEscape {
  from: number;
  to: number;
  char: string;
}

/** Matches the escapes of one UTF-8 sequence, in either case. */
export const PERCENT_SEQUENCE = /%[0-7][\dA-Fa-f]|%[C-Fc-f][\dA-Fa-f](?:%[89ABab][\dA-Fa-f]){1,3}/g;
/** URL encoders leave these characters as they are, so `10%50` and `worker-%2d` are not encoded texts. */
const UNRESERVED = /^[\w.-]*$/;
const PERCENT = 0x25;

const decoder = new TextDecoder();
const encoder = new TextEncoder();

/** Returns the character of a sequence, or null if it is invalid, invisible or never encoded. */
function decodeSequence(sequence: string): string | null {
  const char = orElse(() => decodeURIComponent(sequence), null);
  return char === null || UNRESERVED.test(char) || hasHidden(char) ? null : char;
}

export function percentEscapes(text: string): PercentEscape[] {
  if (!text.includes('%')) return [];
  return [...text.matchAll(PERCENT_SEQUENCE)].flatMap(({ 0: sequence, index: from }) => {
    const char = decodeSequence(sequence);
    return char === null ? [] : { from, to: from + sequence.length, char };
  });
}

export function percentDecoded(text: string): string {
  if (!text.includes('%')) return text;
  return text.replace(PERCENT_SEQUENCE, (sequence) => decodeSequence(sequence) ?? sequence);
}

/** Returns the decoded text of a key in UTF-8, or null if the key has no escapes. */
export function decodedKey(key: Uint8Array): Uint8Array | null {
  if (!key.includes(PERCENT)) return null;
  const text = decoder.decode(key);
  const decoded = percentDecoded(text);
  return decoded === text ? null : encoder.encode(decoded);
}

/** Returns whether decoding a key can reveal a plain text that the stored key lacks. */
export function mayBeEncoded(text: string): boolean {
  return !UNRESERVED.test(text);
}
