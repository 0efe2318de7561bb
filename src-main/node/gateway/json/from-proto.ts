import { readVarint } from '#base/varint.ts';
import type { Field, Message } from './schema.ts';

const WIRE_BYTES = 2;
/** This many seven-bit varint groups fit in a number without loss. */
const EXACT_GROUPS = 7;

/** `protoToJsonPieces` converts about this much at a time. */
export const PIECE_BYTES: number = 256 * 1024;

/** Converts an encoded message to JSON. Like etcd's gateway, it omits zero and empty fields. */
export function protoToJson(message: Message, bytes: Buffer): string {
  return new JsonWriter(bytes).message(message, bytes.length);
}

/** Like `protoToJson`, in pieces, between which the caller can yield to the event loop. */
export function protoToJsonPieces(message: Message, bytes: Buffer): Iterable<string> {
  return new JsonWriter(bytes).pieces(message, bytes.length);
}

/** Returns the text before a field's value. Our encoders write the elements of a repeated field consecutively. */
function lead(field: Field, last: Field | undefined): string {
  if (field === last) return ',';
  const name = field.repeated ? `"${field.name}":[` : `"${field.name}":`;
  if (last === undefined) return name;
  return `${last.repeated ? '],' : ','}${name}`;
}

class JsonWriter {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  message({ byNumber }: Message, end: number): string {
    let text = '{';
    let last: Field | undefined;
    while (this.#at < end) {
      const tag = this.#number();
      const field = byNumber[tag >>> 3];
      if (field === undefined) {
        this.#skip(tag & 7);
        continue;
      }
      text += lead(field, last) + this.#value(field);
      last = field;
    }
    return last?.repeated ? `${text}]}` : `${text}}`;
  }

  *pieces({ byNumber }: Message, end: number): Generator<string> {
    let text = '{';
    let last: Field | undefined;
    while (this.#at < end) {
      const tag = this.#number();
      const field = byNumber[tag >>> 3];
      if (field === undefined) {
        this.#skip(tag & 7);
        continue;
      }
      text += lead(field, last);
      last = field;
      if (field.type === 'message' && readVarint(this.#bytes, this.#at) > PIECE_BYTES) {
        yield text;
        text = '';
        yield* this.pieces(field.message, this.#end());
      } else text += this.#value(field);
      if (text.length < PIECE_BYTES) continue;
      yield text;
      text = '';
    }
    yield last?.repeated ? `${text}]}` : `${text}}`;
  }

  #value(field: Field): string {
    switch (field.type) {
      case 'bytes': {
        const end = this.#end();
        const text = this.#bytes.toString('base64', this.#at, end);
        this.#at = end;
        return `"${text}"`;
      }
      case 'string': {
        const end = this.#end();
        const text = this.#bytes.toString('utf8', this.#at, end);
        this.#at = end;
        return JSON.stringify(text);
      }
      case 'message':
        return this.message(field.message, this.#end());
      case 'bool':
        return this.#number() === 0 ? 'false' : 'true';
      case 'uint32':
        return String(this.#number());
      case 'enum': {
        const value = this.#number();
        const name = field.values.byNumber.get(value);
        return name === undefined ? String(value) : `"${name}"`;
      }
      case 'int64':
        return `"${this.#long(true)}"`;
      case 'uint64':
        return `"${this.#long(false)}"`;
    }
  }

  /** Reads a length prefix and returns the end offset of its content. */
  #end(): number {
    const length = this.#number();
    return this.#at + length;
  }

  #skip(wireType: number): void {
    if (wireType === WIRE_BYTES) this.#at = this.#end();
    else this.#long(false);
  }

  #number(): number {
    return Number(this.#long(false));
  }

  #long(signed: boolean): number | bigint {
    const bytes = this.#bytes;
    let value = 0;
    let factor = 1;
    for (let group = 0; group < EXACT_GROUPS; group++) {
      const byte = bytes[this.#at++] as number;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
      factor *= 128;
    }
    let high = 0n;
    let byte = 0x80;
    for (let shift = 0n; byte >= 0x80; shift += 7n) {
      byte = bytes[this.#at++] as number;
      high |= BigInt(byte & 0x7f) << shift;
    }
    const whole = (high << BigInt(7 * EXACT_GROUPS)) | BigInt(value);
    return signed ? BigInt.asIntN(64, whole) : BigInt.asUintN(64, whole);
  }
}
