/** Converts keys and values between bytes and readable text without loss, for both the UI and the command line. */

import { orElse } from '#base/or-else.ts';

const SIMPLE_ESCAPES: ReadonlyMap<number, string> = new Map([
  [0x09, '\\t'],
  [0x0a, '\\n'],
  [0x0d, '\\r'],
  [0x5c, '\\\\'],
]);
const FROM_SIMPLE: ReadonlyMap<string, number> = new Map([
  ['t', 0x09],
  ['n', 0x0a],
  ['r', 0x0d],
  ['\\', 0x5c],
  ['0', 0x00],
]);
/**
 * Characters that are invisible, look like a space or reorder their neighbours, and so could make one key look like
 * another. U+3000 is exempt because it is visibly as wide as a Chinese character.
 */
const HIDDEN = /(?![ \u3000])[\p{C}\p{Z}\p{DI}\u2800]/u;
/** Joiners and variation selectors inside an emoji are visible, because they change the picture. */
const EMOJI =
  /\p{ExtPict}[\uFE0F\p{EMod}]?(?:\u200D\p{ExtPict}[\uFE0F\p{EMod}]?)*|[\d#*]\uFE0F\u20E3/u;
const ESCAPED = new RegExp(`(${EMOJI.source})|${HIDDEN.source}|\\\\`, 'gu');
const EMOJIS = new RegExp(EMOJI, 'gu');

/** Printable ASCII without the backslash. This fast path covers nearly every key. */
const NEEDS_NO_ESCAPE = /^[\x20-\x5b\x5d-\x7e]*$/;

export function hasHidden(text: string): boolean {
  return !NEEDS_NO_ESCAPE.test(text) && HIDDEN.test(text.replace(EMOJIS, ''));
}

/** Replaces each character that `displayText` escapes because it is invisible. */
export function replaceHidden(text: string, replace: (char: string) => string): string {
  return text.replace(ESCAPED, (char, emoji) => (emoji || char === '\\' ? char : replace(char)));
}

export function utf8Encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Creating a decoder takes several times as long as decoding a key. */
const STRICT_UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns the text, or null if the bytes are not valid UTF-8. */
export function utf8Decode(bytes: Uint8Array): string | null {
  return orElse(() => STRICT_UTF8.decode(bytes), null);
}

/**
 * Formats bytes as one unambiguous line. Printable UTF-8 is unchanged, a backslash is doubled, and all other bytes
 * become \n, \t, \r or \xNN. `parseEscapes` is the inverse.
 */
export function displayBytes(bytes: Uint8Array): string {
  const text = utf8Decode(bytes);
  return text === null ? escapeInvalid(bytes) : displayText(text);
}

/** Like `displayBytes` for text, such as a member's name. */
export function displayText(text: string): string {
  if (NEEDS_NO_ESCAPE.test(text)) return text;
  return text.replace(ESCAPED, (char, emoji) => emoji ?? escapeChar(char));
}

/** Formats a name for use in a sentence. Backslashes are not doubled, and a leading or trailing space is escaped. */
export function shownName(name: string): string {
  return displayText(name).replaceAll('\\\\', '\\').replace(/^ | $/g, '\\x20');
}

function escapeChar(char: string): string {
  return SIMPLE_ESCAPES.get(char.charCodeAt(0)) ?? hexEscapes(utf8Encode(char));
}

/** Escapes only the invalid bytes, so that the valid parts stay readable. */
function escapeInvalid(bytes: Uint8Array): string {
  let out = '';
  let at = 0;
  while (at < bytes.length) {
    const length = sequenceLength(bytes[at] ?? 0);
    const text = length === 0 ? null : utf8Decode(bytes.subarray(at, at + length));
    if (text === null || at + length > bytes.length) {
      out += hexEscapes(bytes.subarray(at, at + 1));
      at += 1;
    } else {
      out += displayText(text);
      at += length;
    }
  }
  return out;
}

/** Returns the length of the UTF-8 sequence that starts with `lead`, or 0 if it is not a lead byte. */
function sequenceLength(lead: number): number {
  if (lead < 0x80) return 1;
  if (lead >= 0xc2 && lead < 0xe0) return 2;
  if (lead >= 0xe0 && lead < 0xf0) return 3;
  return lead >= 0xf0 && lead < 0xf5 ? 4 : 0;
}

function hexEscapes(bytes: Uint8Array): string {
  let out = '';
  for (const byte of bytes) out += `\\x${byte.toString(16).padStart(2, '0')}`;
  return out;
}

export type ParsedBytes = { ok: true; bytes: Uint8Array } | { ok: false; at: number };

/** Parses text with the escapes \n, \t, \r, \0, \\ and \xNN. On failure, `at` is the index of the invalid escape. */
export function parseEscapes(text: string): ParsedBytes {
  const out: number[] = [];
  // Spreading a long text into the arguments of `push` would overflow the stack.
  const addPlain = (part: string) => {
    for (const byte of utf8Encode(part)) out.push(byte);
  };
  let plainFrom = 0;
  for (let i = text.indexOf('\\'); i !== -1; i = text.indexOf('\\', plainFrom)) {
    addPlain(text.slice(plainFrom, i));
    const next = text[i + 1] ?? '';
    const simple = FROM_SIMPLE.get(next);
    if (simple !== undefined) {
      out.push(simple);
      plainFrom = i + 2;
      continue;
    }
    const hex = next === 'x' ? /^[0-9a-fA-F]{2}/.exec(text.slice(i + 2, i + 4)) : null;
    if (hex === null) return { ok: false, at: i };
    out.push(Number.parseInt(hex[0], 16));
    plainFrom = i + 4;
  }
  addPlain(text.slice(plainFrom));
  return { ok: true, bytes: Uint8Array.from(out) };
}
