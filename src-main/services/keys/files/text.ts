/** Decodes a file to text. Handles UTF-8, UTF-16 and legacy encodings, byte order marks, and gzip. */
import { crc32 } from 'node:zlib';
import { Gunzip } from 'fflate';
import type { ImportEncoding } from '#contract/keys/file-formats.ts';
import type { ImportedFile } from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { keysMessage } from '#messages/keys.ts';
import { type EncodingAmbiguity, legacyEncodings } from './detect/legacy-encoding.ts';
import {
  MAX_DEPTH,
  MAX_EXPORT_MIB,
  MAX_PACKING_RATIO,
  MAX_PIECE_CHARS,
  MAX_PIECE_MIB,
  MAX_UNPACKED_MIB,
} from './limits.ts';

/** An error that prevents parsing the rest of the file. */
export class ParseError extends Error {
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

export function pieceTooLarge(line: number): ParseError {
  return new ParseError(line, importsMessage('pieceTooLarge', { mib: MAX_PIECE_MIB }).text);
}

export function manifestTooLarge(line: number): ParseError {
  return new ParseError(line, importsMessage('manifestTooLarge', { mib: MAX_PIECE_MIB }).text);
}

export function tooDeep(line: number): ParseError {
  return new ParseError(line, importsMessage('tooDeep', { max: MAX_DEPTH }).text);
}

export type FileEncoding = Pick<ImportedFile, 'encoding' | 'isPacked'>;

type Pieces = Iterable<Uint8Array>;

export interface TextFile extends FileEncoding {
  /** Enough of the start of the file to detect its format. */
  head: string;
  /** Yields the whole text in chunks, from the start. */
  text(): Iterable<string>;
  /** Set if the encoding is only a candidate. It is the first line that is not valid UTF-8. */
  invalidLine?: number | undefined;
  ambiguity?: EncodingAmbiguity | undefined;
}

/** The start of a Raftdeck export. Its values may be as repetitive as those in a cluster. */
const OWN_EXPORT =
  /^(?:(?:\[\n)?\{"key(?:Base64)?":"|- key(?:Base64)?: |\xef\xbb\xbfkey,value,base64\r)/;
/** A cell that is quoted from one delimiter or line ending to the next. The last may be cut off by the end of the head. */
const QUOTED_CELL = /(?<=^|[\r\n]|[,;\t|] ?)"[^"]*(?:""[^"]*)*(?:("(?=[\r\n,;\t|]|$))|$)/g;
const HEAD_CHARS = 64 * 1024;
/** The gzip trailer: a checksum and a length. */
const GZIP_END_BYTES = 8;
/** Input is unpacked in slices of this size, because it can grow a thousandfold. */
const GZIP_SLICE_BYTES = 4_096;
/** Input that is retained to find a trailer, because the next member's header may span several chunks. */
const GZIP_KEPT_BYTES = 4_096;

/**
 * Detects compression, and the encoding unless it is given. Returns one text for each likely encoding if the evidence
 * does not settle it. Each call of `open` must read the file from the start. Throws ParseError.
 */
export function openText(open: () => Pieces, given?: ImportEncoding): [TextFile, ...TextFile[]] {
  const { isPacked } = unpack(open());
  const bytes = () => unpack(open()).pieces;
  // Reading it all now rejects a damaged or oversized archive before any slow decoding or parsing.
  if (isPacked) for (const _ of bytes());
  const known = unicodeEncoding(beginningOf(bytes(), 4).start) ?? given;
  const invalidLine = known === undefined ? firstInvalidLine(bytes(), 'utf-8') : undefined;
  if (invalidLine === undefined) return [textFile(bytes, known ?? 'utf-8', isPacked)];
  const decodes = (name: ImportEncoding) => firstInvalidLine(bytes(), name) === undefined;
  const { encodings, isClear, ambiguity } = legacyEncodings(bytes(), decodes);
  const [first, ...others] = encodings.map((name) => {
    const file = textFile(bytes, name, isPacked);
    if (!isClear) file.invalidLine = invalidLine;
    file.ambiguity = ambiguity;
    return file;
  });
  if (first === undefined) throw unknownEncoding(invalidLine);
  return [first, ...others];
}

export function unknownEncoding(line: number): ParseError {
  return new ParseError(line, importsMessage('unknownEncoding').text);
}

function textFile(
  bytes: () => Pieces,
  name: ImportEncoding | 'utf-16le' | 'utf-16be',
  isPacked: boolean,
): TextFile {
  const encoding = name === 'utf-16le' || name === 'utf-16be' ? 'utf-16' : name;
  const text = () => decoded(bytes(), name);
  let head = '';
  for (const part of text()) {
    head += part;
    if (head.length >= HEAD_CHARS) break;
  }
  if (!hasCrLines(head)) return { head, encoding, isPacked, text };
  const ended = (part: string) => part.replaceAll('\r', '\n');
  const endedText = function* () {
    for (const part of text()) yield ended(part);
  };
  return { head: ended(head), encoding, isPacked, text: endedText };
}

/** Some spreadsheets still end lines with CR, as classic Mac OS did. They write LF only inside a quoted cell. */
function hasCrLines(head: string): boolean {
  if (!head.includes('\r') || head.includes('\r\n')) return false;
  if (!head.includes('\n')) return true;
  const unquoted = head.replace(QUOTED_CELL, '');
  return unquoted.includes('\r') && !unquoted.includes('\n');
}

/**
 * Returns the numbers of the lines that continue a quoted cell, whatever the delimiter is. It stops at a quote outside
 * a cell, because a file that does not escape its quotes may have them anywhere.
 */
export function linesInsideCells(head: string): Set<number> {
  const lines = new Set<number>();
  let [line, at] = [1, 0];
  for (const { 0: cell, 1: closingQuote, index } of head.matchAll(QUOTED_CELL)) {
    const unquoted = head.slice(at, index);
    if (closingQuote === undefined || unquoted.includes('"')) break;
    line += countBreaks(unquoted);
    for (let breaks = countBreaks(cell); breaks > 0; breaks--) lines.add(++line);
    at = index + cell.length;
  }
  return lines;
}

function unpack(packed: Pieces): { isPacked: boolean; pieces: Pieces } {
  const { start, pieces } = beginningOf(packed, 4);
  if (start.subarray(0, 4).toString('latin1') === 'PK\x03\x04') {
    throw new ParseError(1, keysMessage('zipFile').text);
  }
  const isPacked = start[0] === 0x1f && start[1] === 0x8b;
  return { isPacked, pieces: isPacked ? gunzip(pieces) : pieces };
}

/** Decompresses the file and verifies the checksum after each gzip member, which the library does not do. */
function* gunzip(packed: Pieces): Generator<Uint8Array> {
  let total = 0;
  let unpacked = 0;
  const out: Uint8Array[] = [];
  let checksum = 0;
  let mib = MAX_UNPACKED_MIB;
  const stream = new Gunzip((data) => {
    checksum = crc32(data, checksum);
    out.push(data);
    if (unpacked === 0 && OWN_EXPORT.test(Buffer.from(data.subarray(0, 32)).toString('latin1')))
      mib = MAX_EXPORT_MIB;
    unpacked += data.length;
    // Comparing with the input so far keeps the time until a refusal independent of the file's size.
    if (unpacked <= Math.max(mib * 2 ** 20, MAX_PACKING_RATIO * total)) return;
    const limits = { mib, ratio: MAX_PACKING_RATIO };
    throw new ParseError(1, importsMessage('packedTooWell', limits).text);
  });
  let recent: Buffer = Buffer.alloc(0);
  const checkPart = (end: number) => {
    const at = recent.length - (total - end) - GZIP_END_BYTES;
    if (recent.readUInt32LE(at) !== checksum) throw new Error('wrong checksum');
    checksum = 0;
  };
  stream.onmember = checkPart;
  try {
    for (const piece of slices(packed)) {
      recent = Buffer.concat([recent.subarray(-GZIP_KEPT_BYTES), piece]);
      total += piece.length;
      stream.push(piece);
      yield* out.splice(0);
    }
    stream.push(new Uint8Array(), true);
    checkPart(total);
  } catch (error) {
    if (error instanceof ParseError) throw error;
    throw new ParseError(1, keysMessage('gzipDamaged').text);
  }
  yield* out;
}

function* slices(pieces: Pieces): Generator<Uint8Array> {
  for (const piece of pieces) {
    for (let at = 0; at < piece.length; at += GZIP_SLICE_BYTES)
      yield piece.subarray(at, at + GZIP_SLICE_BYTES);
  }
}

/** Detects a byte order mark, or the zero bytes that ASCII characters have in UTF-16. Throws ParseError. */
function unicodeEncoding([a, b, c, d]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | null {
  if ((c === 0 && d === 0 && (b === 0 || b === 0xfe)) || (a === 0 && b === 0))
    throw new ParseError(1, importsMessage('notText').text);
  if ((a === 0xff && b === 0xfe) || (a !== undefined && a !== 0 && b === 0)) return 'utf-16le';
  if ((a === 0xfe && b === 0xff) || (a === 0 && b)) return 'utf-16be';
  return a === 0xef && b === 0xbb && c === 0xbf ? 'utf-8' : null;
}

function firstInvalidLine(pieces: Pieces, encoding: ImportEncoding): number | undefined {
  try {
    for (const _ of decoded(pieces, encoding));
    return undefined;
  } catch (error) {
    if (error instanceof ParseError) return error.line;
    throw error;
  }
}

function* decoded(pieces: Pieces, encoding: string): Generator<string> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  let line = 1;
  const decodeNext = (piece?: Uint8Array) => {
    try {
      return piece === undefined ? decoder.decode() : decoder.decode(piece, { stream: true });
    } catch {
      const [good = ''] = new TextDecoder(encoding).decode(piece).split('\ufffd', 1);
      throw new ParseError(
        line + countBreaks(good),
        importsMessage('invalidEncoding', { encoding: encoding.toUpperCase() }).text,
      );
    }
  };
  for (const piece of pieces) {
    const text = decodeNext(piece);
    yield text;
    line += countBreaks(text);
  }
  yield decodeNext();
}

export function countBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) count++;
  return count;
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

export interface Line {
  /** Starts at 1. */
  line: number;
  text: string;
}

/** Yields the lines without their line endings. */
export function* linesOf(text: Iterable<string>): Generator<Line> {
  let line = 1;
  let partial = '';
  for (const part of text) {
    let from = 0;
    for (let end = part.indexOf('\n'); end !== -1; end = part.indexOf('\n', from)) {
      yield { line: line++, text: withoutReturn(partial + part.slice(from, end)) };
      partial = '';
      from = end + 1;
    }
    partial += part.slice(from);
    if (partial.length > MAX_PIECE_CHARS) throw pieceTooLarge(line);
  }
  if (partial !== '') yield { line, text: withoutReturn(partial) };
}

function withoutReturn(text: string): string {
  return text.endsWith('\r') ? text.slice(0, -1) : text;
}
