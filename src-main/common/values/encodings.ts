// Decides whether a value is text, for the viewer, previews, searches and filters alike.

import { orElse } from '#base/or-else.ts';
import { markedEncoding } from '#base/text-encoding.ts';
import { fromBase64 } from '../bytes.ts';
import { utf8Decode } from '../escapes.ts';

/** Shorter texts are never treated as base64. */
export const MIN_BASE64_CHARS = 16;

/** Returns whether a character or byte is a control code other than a tab or a line break. */
export function isControl(code: number): boolean {
  return code === 0x7f || (code < 0x20 && code !== 0x09 && code !== 0x0a && code !== 0x0d);
}

function hasControl(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) if (isControl(bytes[at] ?? 0)) return true;
  return false;
}

/** Returns the text if an editor can show it: valid UTF-8 with no control characters except line breaks and tabs. */
export function plainTextOf(bytes: Uint8Array): string | null {
  return hasControl(bytes) ? null : utf8Decode(bytes);
}

/** Returns the text of a value in UTF-8 or in the encoding that its byte order mark states, and otherwise null. */
export function textOf(value: Uint8Array): string | null {
  const marked = markedEncoding(value);
  return plainTextOf(value) ?? (marked === null ? null : textIn(value, marked));
}

/** Returns the text of a value in one encoding, or null if it is invalid or has control characters there. */
export function textIn(value: Uint8Array, encoding: string): string | null {
  const text = orElse(() => new TextDecoder(encoding, { fatal: true }).decode(value), null);
  return text === null || /(?![\t\r\n])\p{Cc}/u.test(text) ? null : text;
}

/** Returns the decoded bytes if a text is probably base64, and otherwise null. */
export function base64ContentOf(text: string): Uint8Array | null {
  const trimmed = text.trim();
  if (trimmed.length < MIN_BASE64_CHARS || trimmed.length % 4 !== 0) return null;
  // A long word or a string of hex digits is probably not base64.
  if (/[^A-Za-z0-9+/=]/.test(trimmed) || !/[^0-9a-fA-F]/.test(trimmed)) return null;
  return /\d/.test(trimmed) && /[A-Z]/.test(trimmed) ? fromBase64(trimmed) : null;
}
