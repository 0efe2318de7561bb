/**
 * Converts between bytes and the text that the UI shows and accepts. \xNN is a byte that cannot be shown or typed. Any
 * other backslash is literal, so `SHOP\tom` contains no tab.
 */
import * as escapes from '#common/escapes.ts';
import { plainTextOf } from '#common/values/encodings.ts';

export { compareBytes, equalBytes, prefixRangeEnd } from '#base/byte-order.ts';
export { fromBase64, fromHex } from '#common/bytes.ts';
export { utf8Decode, utf8Encode } from '#common/escapes.ts';

const { utf8Decode, utf8Encode } = escapes;

const BYTE = /\\x([0-9a-fA-F]{2})/;
/** The additional escapes of the command line. A backslash stays literal unless it would start a \xNN escape. */
const OTHER_ESCAPES = /\\\\(x[0-9a-fA-F]{2})?|\\([ntr])/g;
const BYTES_OF: Readonly<Record<string, string>> = { n: '\\x0a', t: '\\x09', r: '\\x0d' };

/** Returns bytes as one line of text. `typedBytes` is the inverse. */
export function displayBytes(bytes: Uint8Array): string {
  return asTyped(escapes.displayBytes(bytes));
}

/** Like `displayBytes`, for text such as a member's name. */
export function displayText(text: string): string {
  return asTyped(escapes.displayText(text));
}

function asTyped(escaped: string): string {
  if (!escaped.includes('\\')) return escaped;
  return escaped.replace(OTHER_ESCAPES, (_, byte?: string, char?: string) => {
    if (char !== undefined) return BYTES_OF[char] ?? '';
    return byte === undefined ? '\\' : `\\x5c${byte}`;
  });
}

/** Returns whether the text contains a \xNN escape. */
export function hasTypedBytes(text: string): boolean {
  return BYTE.test(text);
}

/** Parses text that the user typed, or copied from the UI. */
export function typedBytes(text: string): Uint8Array {
  const parts = text.split(BYTE);
  if (parts.length === 1) return utf8Encode(text);
  const bytes = parts.map((part, i) =>
    i % 2 === 0 ? utf8Encode(part) : Uint8Array.of(Number.parseInt(part, 16)),
  );
  return Uint8Array.from(bytes.flatMap((part) => [...part]));
}

/** Returns the text to copy: the decoded UTF-8, or the escaped form if the bytes are not valid UTF-8. */
export function plainText(bytes: Uint8Array): string {
  return utf8Decode(bytes) ?? displayBytes(bytes);
}

/** Shortens the text in the middle, because keys differ most at their ends. */
export function displayShort(bytes: Uint8Array, maxChars: number): string {
  const chars = [...displayBytes(bytes.length > 4 * maxChars ? joinEnds(bytes, maxChars) : bytes)];
  if (chars.length <= maxChars) return chars.join('');
  const splitsEscape = (at: number) =>
    /\\x[0-9a-f]{2}/.test(chars.slice(Math.max(0, at - 3), at + 3).join(''));
  let headEnd = Math.ceil((maxChars - 1) / 2);
  let tailStart = chars.length - (maxChars - 1 - headEnd);
  while (splitsEscape(headEnd)) headEnd--;
  while (splitsEscape(tailStart)) tailStart++;
  return `${chars.slice(0, headEnd).join('')}…${chars.slice(tailStart).join('')}`;
}

function joinEnds(bytes: Uint8Array, maxChars: number): Uint8Array {
  const joined = new Uint8Array(4 * maxChars);
  joined.set(bytes.subarray(0, 2 * maxChars), 0);
  joined.set(bytes.subarray(bytes.length - 2 * maxChars), 2 * maxChars);
  return joined;
}

/** Returns whether a text editor can show the bytes. */
export function isPlainText(bytes: Uint8Array): boolean {
  return plainTextOf(bytes) !== null;
}
