/** Turns bytes into text. Text is UTF-8 unless its byte order mark or the user says otherwise, and nothing is guessed. */

import { orElse } from './or-else.ts';

/** The part of TextDecoder that reads a file. */
export type Decoder = new (
  encoding: string,
  options: { fatal: boolean },
) => { decode(piece?: Uint8Array, options?: { stream: boolean }): string };

export class InvalidTextError extends Error {
  /** The first invalid line, counted from 1. */
  readonly line: number;

  constructor(line: number, encoding: string) {
    super(`line ${line} is not valid ${encoding.toUpperCase()}; save the text as UTF-8`);
    this.line = line;
  }
}

/** Returns the encoding that a byte order mark states, or null if the bytes begin without a mark. */
export function markedEncoding([a, b, c]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | null {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  return a === 0xef && b === 0xbb && c === 0xbf ? 'utf-8' : null;
}

/** Returns the text of a small file, without its byte order mark. Throws InvalidTextError. */
export function decodeText(bytes: Uint8Array): string {
  return [...decodePieces(() => [bytes], markedEncoding(bytes) ?? 'utf-8')].join('');
}

/** Yields the text of each piece. Each call of `open` must read from the start. Throws InvalidTextError. */
export function* decodePieces(
  open: () => Iterable<Uint8Array>,
  encoding: string,
  Decoder: Decoder = TextDecoder,
): Generator<string> {
  const createDecoder = () => new Decoder(encoding, { fatal: true });
  let validPieces = 0;
  for (const text of decodeUntilInvalid(open(), createDecoder())) {
    if (text === null)
      throw new InvalidTextError(lineOf(open(), validPieces, createDecoder()), encoding);
    validPieces++;
    yield text;
  }
}

/** Yields null for the first invalid piece, or for an incomplete character at the end. */
function* decodeUntilInvalid(
  pieces: Iterable<Uint8Array>,
  decoder: InstanceType<Decoder>,
): Generator<string | null> {
  const decode = (piece?: Uint8Array) => {
    return orElse(() => decoder.decode(piece, { stream: piece !== undefined }), null);
  };
  for (const piece of pieces) yield decode(piece);
  yield decode();
}

/** Finds the first invalid line. A decoder reports no position, so the invalid piece is decoded byte by byte. */
function lineOf(
  pieces: Iterable<Uint8Array>,
  validPieces: number,
  decoder: InstanceType<Decoder>,
): number {
  const refined = function* () {
    let index = 0;
    for (const piece of pieces) {
      if (index++ < validPieces) yield piece;
      else for (let at = 0; at < piece.length; at++) yield piece.subarray(at, at + 1);
    }
  };
  let [feeds, returns] = [0, 0];
  for (const text of decodeUntilInvalid(refined(), decoder)) {
    if (text === null) break;
    feeds += text.split('\n').length - 1;
    returns += text.split('\r').length - 1;
  }
  // Some spreadsheets end lines with CR alone.
  return 1 + (feeds || returns);
}
