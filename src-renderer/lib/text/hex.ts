import { fromHex } from '../bytes.ts';

/** Bytes in one row of a hex dump. */
export const HEX_ROW_BYTES = 16;

export interface HexRow {
  offset: string;
  /** Sixteen two-digit groups with a wider gap after the eighth, padded to the full width. */
  hex: string;
  ascii: string;
}

export type HexParse =
  | { ok: true; bytes: Uint8Array }
  | { ok: false; reason: 'digit'; at: number; found: string }
  /** `line` is the first line with an odd number of digits, 1-based. */
  | { ok: false; reason: 'odd'; line: number };

export function hexRowCount(length: number): number {
  return Math.ceil(length / HEX_ROW_BYTES);
}

/** Returns one row of the dump. Rows are built as they scroll into view, so large values are cheap. */
export function hexRow(bytes: Uint8Array, row: number): HexRow {
  const start = row * HEX_ROW_BYTES;
  let hex = '';
  let ascii = '';
  for (let i = 0; i < HEX_ROW_BYTES; i++) {
    const byte = bytes[start + i];
    if (i > 0) hex += i === HEX_ROW_BYTES / 2 ? '  ' : ' ';
    hex += byte === undefined ? '  ' : byte.toString(16).padStart(2, '0');
    if (byte !== undefined) ascii += byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.';
  }
  return { offset: start.toString(16).padStart(8, '0'), hex, ascii };
}

/** Returns the bytes as editable text, sixteen per line. */
export function toHexText(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let start = 0; start < bytes.length; start += HEX_ROW_BYTES) {
    const row = Array.from(bytes.subarray(start, start + HEX_ROW_BYTES), (byte) =>
      byte.toString(16).padStart(2, '0'),
    );
    lines.push(row.join(' '));
  }
  return lines.join('\n');
}

/** Parses hex digits separated by any amount of whitespace. */
export function parseHexText(text: string): HexParse {
  const bytes = fromHex(text);
  if (bytes !== null) return { ok: true, bytes };
  const at = text.search(/[^0-9a-fA-F\s]/);
  if (at >= 0) return { ok: false, reason: 'digit', at, found: text.charAt(at) };
  const lines = text.split('\n').map((line) => line.replace(/\s+/g, ''));
  return { ok: false, reason: 'odd', line: 1 + lines.findIndex(({ length }) => length % 2 !== 0) };
}
