/* PostgreSQL's binary formats, which avoid hex-encoding every byte. `pg` can send them, but parses only text. */
import type { Duplex } from 'node:stream';
import { Parser } from 'pg-protocol/dist/parser.js';
import { writeU64 } from '../storage/schema/numbers.ts';

const DATA_ROW = 0x44;
/** The size of the length prefix of a message, column or array element. */
const LENGTH_BYTES = 4;
/** The size of a row's column count. */
const COUNT_BYTES = 2;

/** Type OIDs from `pg_type`. */
const ELEMENTS = { bytea: 17, int8: 20, int4: 23 } as const;
export type Element = keyof typeof ELEMENTS;
const ARRAY_HEADER_BYTES = 20;

interface Message {
  name: string;
  length: number;
  fields?: readonly unknown[];
}

interface Packets {
  parse(bytes: Buffer, take: (message: Message) => void): void;
  handlePacket(offset: number, code: number, length: number, bytes: Buffer): Message;
}

/**
 * Replaces pg-protocol's `parse`. A binary row is delivered with a single field: a RowReader, which is reused for every
 * row.
 */
export function readMessages(stream: Duplex, take: (message: Message) => void): void {
  const parser = new Parser() as unknown as Packets;
  const handlePacket = parser.handlePacket.bind(parser);
  const row = new RowReader();
  let isBinary = false;
  parser.handlePacket = (offset, code, length, bytes) => {
    if (code === DATA_ROW && isBinary) {
      row.start(bytes, offset);
      return { name: 'dataRow', length, fields: [row] };
    }
    const message = handlePacket(offset, code, length, bytes);
    if (message.name === 'rowDescription') {
      const [first] = message.fields as { format: string }[];
      isBinary = first?.format === 'binary';
    }
    return message;
  };
  stream.on('data', (bytes: Buffer) => parser.parse(bytes, take));
}

/** Reads a row column by column. */
export class RowReader {
  #row: Buffer = Buffer.alloc(0);
  #at = 0;

  start(bytes: Buffer, at: number): void {
    this.#row = bytes;
    this.#at = at + COUNT_BYTES;
  }

  /** Returns undefined for NULL. The result is a view that later rows overwrite. */
  bytes(): Buffer | undefined {
    const length = this.#row.readInt32BE(this.#at);
    this.#at += LENGTH_BYTES;
    if (length < 0) return undefined;
    const start = this.#at;
    this.#at += length;
    return this.#row.subarray(start, this.#at);
  }

  int4(): number {
    this.#at += 2 * LENGTH_BYTES;
    return this.#row.readInt32BE(this.#at - LENGTH_BYTES);
  }

  int8(): bigint {
    const start = this.#at + LENGTH_BYTES;
    this.#at = start + 8;
    return this.#row.readBigInt64BE(start);
  }

  number(): number {
    return Number(this.int8());
  }

  /** Copies an integer column of the given size. */
  copyNumber(target: Buffer, to: number, bytes: number): void {
    const start = this.#at + LENGTH_BYTES;
    this.#at = start + bytes;
    for (let i = 0; i < bytes; i++) target[to + i] = this.#row[start + i] as number;
  }
}

/** Encodes an array parameter, such as `$1::bytea[]`. */
export function arrayOf(type: Element, values: readonly (Buffer | number | bigint)[]): Buffer {
  const numberBytes = type === 'int4' ? 4 : 8;
  const size = (value: Buffer | number | bigint) =>
    typeof value === 'object' ? value.length : numberBytes;
  const bytes = values.reduce((sum: number, value) => sum + LENGTH_BYTES + size(value), 0);
  const array = Buffer.allocUnsafe(ARRAY_HEADER_BYTES + bytes);
  // The header: dimension count, has-NULLs flag, element type, then the length and lower bound of the only dimension.
  let at = 0;
  for (const number of [1, 0, ELEMENTS[type], values.length, 1])
    at = array.writeInt32BE(number, at);
  // An index loop, because this call site is polymorphic and an iterator would allocate at each step.
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as Buffer | number | bigint;
    at = array.writeInt32BE(size(value), at);
    if (typeof value === 'object') array.set(value, at);
    else if (type === 'int4') array.writeInt32BE(Number(value), at);
    else writeInt8(array, value, at);
    at += size(value);
  }
  return array;
}

/** Decodes a bytea array without NULLs. The elements are views of it. */
export function elementsOf(array: Buffer): Buffer[] {
  const elements: Buffer[] = [];
  for (let at = ARRAY_HEADER_BYTES; at < array.length;) {
    const start = at + LENGTH_BYTES;
    at = start + array.readInt32BE(at);
    elements.push(array.subarray(start, at));
  }
  return elements;
}

function writeInt8(array: Buffer, value: number | bigint, at: number): void {
  if (value === 0n) writeU64(array, 0, at);
  else if (typeof value === 'number' && value >= 0) writeU64(array, value, at);
  else array.writeBigInt64BE(BigInt(value), at);
}
