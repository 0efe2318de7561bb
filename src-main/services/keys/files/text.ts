/** Opens a file as text, also if it is compressed. */
import {
  type Decoder,
  decodePieces,
  InvalidTextError,
  markedEncoding,
} from '#base/text-encoding.ts';
import type { ImportEncoding } from '#contract/keys/file-formats.ts';
import type { ImportedFile } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { gunzip } from './gunzip.ts';
import { countBreaks } from './lines.ts';
import { ParseError } from './parse-error.ts';
import { hasCrLines } from './quoted-cells.ts';

type Pieces = Iterable<Uint8Array>;

export interface TextFile extends Pick<ImportedFile, 'encoding' | 'isPacked'> {
  /** Enough of the start of the file to detect its format. */
  head: string;
  /** Yields the whole text in chunks, from the start. */
  text(): Iterable<string>;
}

/** A file without a byte order mark is no text in the encoding that was used, so the user must choose another. */
export class EncodingError extends ParseError {}

const HEAD_CHARS = 64 * 1024;

/**
 * Opens a file in the encoding of its byte order mark, or else in the given one or UTF-8. Each call of `open` must read
 * the file from the start. Throws ParseError, also for invalid text at the very end, so that no part is imported.
 */
export function openText(open: () => Pieces, given?: ImportEncoding, Decoder?: Decoder): TextFile {
  const { isPacked } = unpack(open());
  const bytes = () => unpack(open()).pieces;
  // Reading it all now rejects a damaged or oversized archive before any slow decoding or parsing.
  if (isPacked) for (const _ of bytes());
  const marked = markedEncoding(beginningOf(bytes(), 3).start);
  const stated = marked ?? given;
  const encoding = stated ?? 'utf-8';
  const text = () => decodePieces(bytes, encoding, Decoder);
  const invalid = findInvalid(text(), stated?.startsWith('utf-') === true);
  if (invalid === null) return { ...withLineFeeds(text), encoding, isPacked };
  const { line, isZero } = invalid;
  const name = { encoding: encoding.toUpperCase() };
  if (marked !== null) {
    const message = isZero ? importsMessage('notText') : importsMessage('damagedText', name);
    throw new ParseError(line, message.text);
  }
  const message = isZero ? importsMessage('zeroByte') : importsMessage('invalidEncoding', name);
  throw new EncodingError(line, message.text);
}

/**
 * Returns the first line that cannot be decoded or has a zero, because UTF-16 without a mark is valid in most other
 * encodings. A file that is stated to be Unicode may have zeros in its values, but not in its first two characters.
 */
function findInvalid(
  text: Iterable<string>,
  isUnicode: boolean,
): { line: number; isZero: boolean } | null {
  let line = 1;
  let charsToCheck = isUnicode ? 2 : Number.POSITIVE_INFINITY;
  try {
    for (const part of text) {
      const checked = part.slice(0, charsToCheck);
      const at = checked.indexOf('\0');
      if (at !== -1) return { line: line + countBreaks(checked.slice(0, at)), isZero: true };
      line += countBreaks(checked);
      charsToCheck -= checked.length;
    }
    return null;
  } catch (error) {
    if (error instanceof InvalidTextError) return { line: error.line, isZero: false };
    throw error;
  }
}

/** Reads the head of a text, and replaces the line endings if they are CR alone. */
function withLineFeeds(text: () => Iterable<string>): Pick<TextFile, 'head' | 'text'> {
  let head = '';
  for (const part of text()) {
    head += part;
    if (head.length >= HEAD_CHARS) break;
  }
  if (!hasCrLines(head)) return { head, text };
  const ended = (part: string) => part.replaceAll('\r', '\n');
  const endedText = function* () {
    for (const part of text()) yield ended(part);
  };
  return { head: ended(head), text: endedText };
}

function unpack(packed: Pieces): { isPacked: boolean; pieces: Pieces } {
  const { start, pieces } = beginningOf(packed, 4);
  if (start.subarray(0, 4).toString('latin1') === 'PK\x03\x04') {
    throw new ParseError(1, keysMessage('zipFile').text);
  }
  const isPacked = start[0] === 0x1f && start[1] === 0x8b;
  return { isPacked, pieces: isPacked ? gunzip(pieces) : pieces };
}

/** Peeks at the first `length` bytes or more, and returns them together with the complete input. */
function beginningOf(pieces: Pieces, length: number): { start: Buffer; pieces: Pieces } {
  const rest = pieces[Symbol.iterator]();
  let start = Buffer.alloc(0);
  while (start.length < length) {
    const next = rest.next();
    if (next.done) break;
    start = Buffer.concat([start, next.value]);
  }
  const all = function* () {
    yield start;
    for (let next = rest.next(); !next.done; next = rest.next()) yield next.value;
  };
  return { start, pieces: all() };
}
