import { displayBytes, isPlainText, utf8Decode, utf8Encode } from '../../lib/bytes.ts';

const NEWLINE = 0x0a;
/** The number of value bytes that a row shows. */
const PREVIEW_BYTES = 160;
/** The number of value bytes that the details show and diff. More would block the UI. */
export const MAX_DETAIL_BYTES = 64 * 1024;

/** Returns a one-line preview with each line break and its indentation collapsed to a space, or null if binary. */
export function preview(value: Uint8Array): string | null {
  // Truncates at a character boundary, because a partial character would look like binary data.
  const cut = value.length > PREVIEW_BYTES ? wholeCharacters(value, PREVIEW_BYTES) : value;
  if (!isPlainText(cut)) return null;
  if (!cut.includes(NEWLINE)) return displayBytes(cut);
  return displayBytes(utf8Encode((utf8Decode(cut) ?? '').replace(/\s*\n\s*/g, ' ')));
}

export interface DetailText {
  /** Null for a binary value. */
  text: string | null;
  isCut: boolean;
}

export function detailText(value: Uint8Array): DetailText {
  const isCut = value.length > MAX_DETAIL_BYTES;
  const cut = isCut ? wholeCharacters(value, MAX_DETAIL_BYTES) : value;
  return { text: isPlainText(cut) ? utf8Decode(cut) : null, isCut };
}

/** Returns at most `max` bytes without splitting a UTF-8 character. */
function wholeCharacters(value: Uint8Array, max: number): Uint8Array {
  let end = max;
  while (end > max - 4 && ((value[end] ?? 0) & 0xc0) === 0x80) end--;
  return value.subarray(0, end);
}
