/** The errors that end the reading of a file. */
import { importsMessage } from '#messages/imports.ts';
import { MAX_DEPTH, MAX_PIECE_MIB } from './limits.ts';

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
