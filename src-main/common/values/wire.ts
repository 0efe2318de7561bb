/**
 * Prints protocol buffers without a schema. A length-delimited field can be text, a message or bytes, so its type is
 * guessed from the content.
 */
import {
  FIXED64,
  isIntact,
  LENGTH,
  payloadOf,
  readMessage,
  unsignedOf,
  VARINT,
  type WireField,
} from '#base/protobuf-fields.ts';
import { plainTextOf } from './encodings.ts';

export type Guess =
  { kind: 'message'; fields: WireField[] } | { kind: 'text'; text: string } | { kind: 'bytes' };

/** The maximum number of fields in a message, and of lines in a printed value. */
export const MAX_FIELDS = 50_000;
export const MAX_DEPTH = 32;
/** The number of bytes printed for a field that is neither text nor a message. */
const MAX_SHOWN_BYTES = 64;
const LINE_FEED = 0x0a;

/** Returns the fields of a message, or null if the bytes are not a valid message. */
export function decodeWire(bytes: Uint8Array): WireField[] | null {
  const message = readMessage({ bytes, start: 0, end: bytes.length }, MAX_FIELDS);
  return isIntact(message) && !message.fields.some(overflows) ? message.fields : null;
}

function overflows(field: WireField): boolean {
  return field.wireType === VARINT && unsignedOf(field) >= 1n << 64n;
}

/** Guesses the type of a length-delimited field. */
export function guessOf(bytes: Uint8Array, depth = 0): Guess {
  if (bytes.length === 0) return { kind: 'text', text: '' };
  const text = plainTextOf(bytes);
  // The tags of low field numbers are control characters, so a message is rarely plain text. The exception is field 1,
  // whose tag is a line feed, but text seldom starts with a line feed.
  if (text === null || bytes[0] === LINE_FEED) {
    const fields = depth < MAX_DEPTH ? decodeWire(bytes) : null;
    if (fields !== null) return { kind: 'message', fields };
  }
  return text === null ? { kind: 'bytes' } : { kind: 'text', text };
}

/** Returns whether a value of unknown type is probably a protobuf message. */
export function looksLikeMessage(bytes: Uint8Array): boolean {
  const fields = decodeWire(bytes);
  if (fields === null || fields.length === 0) return false;
  // Random bytes sometimes parse as a field or two, but with implausibly large field numbers.
  return fields.every((field) => field.number <= 4_096);
}

/** Prints a message in the style of `protoc --decode_raw`. */
export function printWire(fields: readonly WireField[]): string {
  const lines: string[] = [];
  printFields(fields, 0, lines);
  return lines.join('\n');
}

function printFields(fields: readonly WireField[], depth: number, lines: string[]): void {
  const indent = '  '.repeat(depth);
  for (const field of fields) {
    if (lines.length >= MAX_FIELDS) {
      lines.push(`${indent}# …`);
      return;
    }
    if (field.wireType !== LENGTH) {
      lines.push(`${indent}${field.number}: ${printScalar(field)}`);
      continue;
    }
    const bytes = payloadOf(field);
    const guess = guessOf(bytes, depth + 1);
    if (guess.kind === 'message') {
      lines.push(`${indent}${field.number} {`);
      printFields(guess.fields, depth + 1, lines);
      lines.push(`${indent}}`);
    } else {
      const value = guess.kind === 'text' ? JSON.stringify(guess.text) : printBytes(bytes);
      lines.push(`${indent}${field.number}: ${value}`);
    }
  }
}

/** Prints a scalar as an unsigned number, followed by its signed or floating-point interpretation. */
function printScalar(field: WireField): string {
  if (field.wireType === VARINT) {
    const value = unsignedOf(field);
    const signed = BigInt.asIntN(64, value);
    return signed < 0n ? `${value}  # ${signed}` : String(value);
  }
  const bytes = payloadOf(field);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (field.wireType === FIXED64) {
    return `0x${hexBigEndian(bytes)}  # ${view.getFloat64(0, true)}`;
  }
  return `0x${hexBigEndian(bytes)}  # ${view.getFloat32(0, true)}`;
}

function hexBigEndian(bytes: Uint8Array): string {
  return bytes.toReversed().toHex();
}

/** Prints up to 64 bytes in hex, followed by the total length. */
function printBytes(bytes: Uint8Array): string {
  const shown = bytes.subarray(0, MAX_SHOWN_BYTES).toHex();
  const rest = bytes.length > MAX_SHOWN_BYTES ? '…' : '';
  return `0x${shown}${rest}  # ${bytes.length} B`;
}

/** Returns the bytes of a length-delimited field. They are empty if the message is invalid or lacks the field. */
export function readPayload(message: Uint8Array, number: number): Uint8Array {
  const field = decodeWire(message)?.find(
    (one) => one.number === number && one.wireType === LENGTH,
  );
  return field === undefined ? new Uint8Array() : payloadOf(field);
}
