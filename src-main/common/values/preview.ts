/** Builds the one-line previews of values, which every list uses. */

import type { ValuePreview } from '#contract/values/preview.ts';
import { isHintedByKey, mayBeCredential, mentionsCredential } from './credentials.ts';
import { plainTextOf, textOf } from './encodings.ts';
import { findHidden, findKnown, printHidden, surroundingsOf } from './hidden-words.ts';
import { withoutEscapes } from './json-strings.ts';
import { isSensitive } from './sensitive.ts';

/** The length of a preview, in characters. */
export const PREVIEW_LENGTH = 160;
/** The number of bytes that a preview reads, because an escape takes up to twelve bytes for one character. */
const READ_BYTES = 12 * PREVIEW_LENGTH;
/** A credential that starts in a preview may be recognisable only by what follows, such as the "@" of a URL. */
export const CHECKED_CHARS = 2 * PREVIEW_LENGTH;
const MASKED: ValuePreview = { kind: 'masked', label: '', text: '' };

/** Returns a masked preview without decoding the value, which may be truncated. */
export function plainPreview(key: Uint8Array, value: Uint8Array): ValuePreview {
  if (value.length === 0) return { kind: 'empty', label: '', text: '' };
  if (isSensitive(key, value)) return MASKED;
  const start = readableStart(value);
  if (start === null) return { kind: 'binary', label: '', text: '' };
  return textPreview(key, withoutEscapes(start));
}

/** Returns whether a list that prints the stored bytes of a value must mask them instead. */
export function isMaskedInLists(key: Uint8Array, value: Uint8Array): boolean {
  const { kind } = plainPreview(key, value);
  if (kind !== 'binary') return kind === 'masked';
  return isMaskedText(key, new TextDecoder().decode(value.subarray(0, CHECKED_CHARS)));
}

/** Returns whether an open value waits for Reveal: its row is masked, or hides a word that is no guess from its look. */
export function needsReveal(key: Uint8Array, value: Uint8Array): boolean {
  if (isMaskedInLists(key, value)) return true;
  const start = withoutEscapes(readableStart(value) ?? '');
  const known = findKnown(start.slice(0, CHECKED_CHARS), surroundingsOf([start]).credentials);
  return known.some(([at]) => at < PREVIEW_LENGTH);
}

/** Returns whether a list masks this part of a value entirely. */
export function isMaskedText(key: Uint8Array, text: string): boolean {
  return mayBeCredential(key, text) || mentionsCredential(text) || isHintedByKey(key, text);
}

/** Returns the preview of a readable text. `label` names the format that it was decoded from. */
export function textPreview(key: Uint8Array, text: string, label = ''): ValuePreview {
  const checked = text.slice(0, CHECKED_CHARS);
  if (text !== '' && isMaskedText(key, checked)) return { ...MASKED, label };
  const hidden = findHidden(checked, surroundingsOf([text.slice(0, READ_BYTES)]));
  // A character must not be cut between its surrogates.
  const start = printHidden(checked, hidden, 0, PREVIEW_LENGTH).replace(/[\ud800-\udbff]$/, '');
  // The line breaks at the end of a value stay, so that they are not mistaken for spaces.
  const end = label === '' && text.length <= PREVIEW_LENGTH ? start.trimEnd().length : start.length;
  const line = start.slice(0, end).replace(/\s*\n\s*/g, ' ') + start.slice(end);
  return { kind: label === '' ? 'text' : 'decoded', label, text: line };
}

function readableStart(value: Uint8Array): string | null {
  const text = plainTextOf(wholeCharacters(value, READ_BYTES)) ?? textOf(value);
  if (text !== null) return text.slice(0, READ_BYTES);
  // Binary data may follow a text header.
  return plainTextOf(wholeCharacters(value, PREVIEW_LENGTH));
}

/** Returns at most `max` bytes without splitting a UTF-8 character, which would look like binary data. */
export function wholeCharacters(value: Uint8Array, max: number): Uint8Array {
  let end = max;
  while (end > max - 4 && ((value[end] ?? 0) & 0xc0) === 0x80) end--;
  return value.subarray(0, end);
}
