// One-line previews of values. This file does not load zod, so the renderer may import it.
import { utf8Decode } from '../escapes.ts';
import { isSensitive } from './sensitive.ts';

export interface ValuePreview {
  kind: 'text' | 'decoded' | 'masked' | 'encrypted' | 'binary' | 'empty';
  /** The kind of an object, the type of a message, or the provider and key name of an encrypted value. */
  label: string;
  /** The start of the value on one line, not yet escaped. It never holds secret data. */
  text: string;
}

/** The length of a preview, in bytes of a stored value or characters of a decoded one. */
export const PREVIEW_LENGTH = 160;

/** Returns a preview without decoding the value, which may be truncated. */
export function plainPreview(key: Uint8Array, value: Uint8Array): ValuePreview {
  if (value.length === 0) return { kind: 'empty', label: '', text: '' };
  if (isSensitive(key, value)) return { kind: 'masked', label: '', text: '' };
  const start = wholeCharacters(value, PREVIEW_LENGTH);
  const text = start.some(isControl) ? null : utf8Decode(start);
  if (text === null) return { kind: 'binary', label: '', text: '' };
  return { kind: 'text', label: '', text: text.replace(/\s*\n\s*/g, ' ') };
}

function isControl(byte: number): boolean {
  return byte === 0x7f || (byte < 0x20 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d);
}

/** Returns at most `max` bytes without splitting a UTF-8 character, which would look like binary data. */
export function wholeCharacters(value: Uint8Array, max: number): Uint8Array {
  let end = max;
  while (end > max - 4 && ((value[end] ?? 0) & 0xc0) === 0x80) end--;
  return value.subarray(0, end);
}
