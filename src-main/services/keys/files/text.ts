/** Decodes a file to text. Handles UTF-8 and UTF-16, byte order marks, and gzip. */
import { crc32 } from 'node:zlib';
import { Gunzip } from 'fflate';
import type { ImportedFile } from '../../../contract/keys/transfer.ts';
import { keysMessage } from '../../../messages/keys.ts';

/** A longer line is not plausible in a text file. */
const MAX_LINE_CHARS = 64 * 1024 * 1024;

/** An error that prevents parsing the rest of the file. */
export class ParseError extends Error {
  readonly line: number;

  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}

export type FileEncoding = Pick<ImportedFile, 'encoding' | 'isPacked'>;

type Pieces = Iterable<Uint8Array>;

export interface TextFile extends FileEncoding {
  /** Enough of the start of the file to detect its format. */
  head: string;
  /** Yields the whole text in chunks, from the start. */
  text(): Iterable<string>;
}

const HEAD_CHARS = 64 * 1024;
/** The gzip trailer: a checksum and a length. */
const GZIP_END_BYTES = 8;
/** Input that is retained to find a trailer, because the next member's header may span several chunks. */
const GZIP_KEPT_BYTES = 4_096;

/** Detects compression and encoding. Each call of `open` must read the file from the start. Throws ParseError. */
export function openText(open: () => Pieces): TextFile {
  const { isPacked } = unpack(open());
  const text = () => decode(unpack(open()).pieces).text;
  const { encoding, text: first } = decode(unpack(open()).pieces);
  let head = '';
  for (const part of first) {
    head += part;
    if (head.length >= HEAD_CHARS) break;
  }
  // Some spreadsheets still end lines with CR, as classic Mac OS did.
  if (head.includes('\n') || !head.includes('\r')) return { head, encoding, isPacked, text };
  const ended = (part: string) => part.replaceAll('\r', '\n');
  const endedText = function* () {
    for (const part of text()) yield ended(part);
  };
  return { head: ended(head), encoding, isPacked, text: endedText };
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
  const out: Uint8Array[] = [];
  let checksum = 0;
  const stream = new Gunzip((data) => {
    checksum = crc32(data, checksum);
    out.push(data);
  });
  let recent: Buffer = Buffer.alloc(0);
  let total = 0;
  const checkPart = (end: number) => {
    const at = recent.length - (total - end) - GZIP_END_BYTES;
    if (recent.readUInt32LE(at) !== checksum) throw new Error('wrong checksum');
    checksum = 0;
  };
  stream.onmember = checkPart;
  try {
    for (const piece of packed) {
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

function decode(bytes: Pieces): { encoding: FileEncoding['encoding']; text: Iterable<string> } {
  const { start, pieces } = beginningOf(bytes, 4);
  const name = encodingOf(start);
  const encoding = name === 'utf-8' ? name : 'utf-16';
  return { encoding, text: decoded(pieces, name) };
}

/** Detects the encoding by the byte order mark, or by the zero bytes that ASCII characters have in UTF-16. */
function encodingOf([a, b]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((a === 0xff && b === 0xfe) || (a !== undefined && a !== 0 && b === 0)) return 'utf-16le';
  return (a === 0xfe && b === 0xff) || (a === 0 && b) ? 'utf-16be' : 'utf-8';
}

function* decoded(pieces: Pieces, encoding: string): Generator<string> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  let line = 1;
  const decodeNext = (piece?: Uint8Array) => {
    try {
      return piece === undefined ? decoder.decode() : decoder.decode(piece, { stream: true });
    } catch {
      const [good = ''] = new TextDecoder(encoding).decode(piece).split('\ufffd', 1);
      const what = encoding === 'utf-8' ? 'UTF-8' : 'UTF-16';
      throw new ParseError(
        line + countBreaks(good),
        keysMessage('invalidEncoding', { encoding: what }).text,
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
    if (partial.length > MAX_LINE_CHARS)
      throw new ParseError(line, keysMessage('lineTooLong').text);
  }
  if (partial !== '') yield { line, text: withoutReturn(partial) };
}

function withoutReturn(text: string): string {
  return text.endsWith('\r') ? text.slice(0, -1) : text;
}
