import { writeVarint, writeVarint64 } from '#base/varint.ts';
import { RpcError, RpcStatus } from '../../rpc/status.ts';
import type { Field, Message } from './schema.ts';

const WIRE_VARINT = 0;
const WIRE_BYTES = 2;
/** Limits recursive messages such as transactions, which use two levels each. etcd's decoder allows 10,000 levels. */
const MAX_DEPTH = 300;

const BASE64 = /^[\w+/-]*={0,2}$/;

type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Encodes a value that `parseObjects` read from `textBytes` of JSON. Like etcd's gateway, it ignores unknown fields and
 * null. Throws RpcError for an invalid field value.
 */
export function jsonToProto(message: Message, value: unknown, textBytes: number): Buffer {
  if (!isObject(value)) throw invalid('a request must be a JSON object');
  // An encoded field is always less than twice the size of its JSON.
  const writer = new ProtoWriter(Buffer.allocUnsafe(2 * textBytes + 1));
  writer.message(message, value, 0);
  return writer.written;
}

class ProtoWriter {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get written(): Buffer {
    return this.#bytes.subarray(0, this.#at);
  }

  message({ byName }: Message, object: JsonObject, depth: number): void {
    if (depth > MAX_DEPTH) throw invalid('the request is nested too deeply');
    let chosen: string | undefined;
    for (const name in object) {
      const value = object[name];
      const field = byName.get(name);
      if (field === undefined || value === null) continue;
      if (field.oneof !== undefined) {
        // A protobuf decoder would silently keep only the last one.
        if (chosen === field.oneof) throw invalid(`${name}: the oneof ${chosen} is already set`);
        chosen = field.oneof;
      }
      if (!field.repeated) this.#field(field, value, depth);
      else if (Array.isArray(value)) for (const one of value) this.#field(field, one, depth);
      else throw wrongValue(field, value);
    }
  }

  #field(field: Field, value: unknown, depth: number): void {
    if (field.type === 'bytes') this.#base64(field, value);
    else if (field.type === 'enum') this.#enum(field, value);
    else if (field.type === 'bool') {
      if (typeof value !== 'boolean') throw wrongValue(field, value);
      this.#long(field, value ? 1n : 0n);
    } else if (field.type === 'string') {
      if (typeof value !== 'string') throw wrongValue(field, value);
      this.#content(field, () => {
        this.#at += this.#bytes.write(value, this.#at);
      });
    } else if (field.type === 'message') {
      if (!isObject(value)) throw wrongValue(field, value);
      this.#content(field, () => this.message(field.message, value, depth + 1));
    } else this.#long(field, integerOf(field, value));
  }

  #tag(field: Field, wireType: number): void {
    this.#at = writeVarint(this.#bytes, field.number * 8 + wireType, this.#at);
  }

  #long(field: Field, value: bigint): void {
    this.#tag(field, WIRE_VARINT);
    const high = Number(BigInt.asUintN(32, value >> 32n));
    this.#at = writeVarint64(this.#bytes, high, Number(BigInt.asUintN(32, value)), this.#at);
  }

  /** Accepts the standard and URL-safe alphabets, with or without padding. */
  #base64(field: Field, value: unknown): void {
    if (typeof value !== 'string') throw wrongValue(field, value);
    const bytes = Buffer.from(value, 'base64');
    // Node skips invalid characters, which shows as a shorter result, and ignores a trailing partial byte.
    const isPlain = value.length % 4 === 0 && bytes.length === Buffer.byteLength(value, 'base64');
    if (!isPlain && !isBase64(value)) throw wrongValue(field, value);
    this.#tag(field, WIRE_BYTES);
    this.#at = writeVarint(this.#bytes, bytes.length, this.#at);
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  /** An unknown enum name is ignored, like an unknown field. */
  #enum(field: Field & { type: 'enum' }, value: unknown): void {
    const number = typeof value === 'string' ? field.values.byName.get(value) : value;
    if (number === undefined) return;
    if (!Number.isInteger(number) || Math.abs(number as number) > 0x7fff_ffff) {
      throw wrongValue(field, value);
    }
    this.#long(field, BigInt(number as number));
  }

  /** Writes the content first, and moves it if its length takes more than one byte. */
  #content(field: Field, write: () => void): void {
    this.#tag(field, WIRE_BYTES);
    const start = ++this.#at;
    write();
    const length = this.#at - start;
    if (length >= 128) {
      const prefix = Buffer.allocUnsafe(8);
      const prefixBytes = writeVarint(prefix, length, 0);
      this.#bytes.copyWithin(start - 1 + prefixBytes, start, this.#at);
      prefix.copy(this.#bytes, start - 1, 0, prefixBytes);
      this.#at += prefixBytes - 1;
    } else this.#bytes[start - 1] = length;
  }
}

/** Allows line breaks. Padded input must come in groups of four, and no group may be a single character. */
function isBase64(text: string): boolean {
  const whole = text.replace(/[\r\n]+/g, '');
  const rest = whole.length % 4;
  return (whole.includes('=') ? rest === 0 : rest !== 1) && BASE64.test(whole);
}

const LIMITS = {
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
} as const;

/** Accepts a number or a numeric string, because JSON numbers lose precision in many languages. */
function integerOf(field: Field & { type: keyof typeof LIMITS }, value: unknown): bigint {
  const isText = typeof value === 'string' && value.length <= 30;
  if (!isText && typeof value !== 'number') throw wrongValue(field, value);
  const whole = isText && /^-?\d+$/.test(value) ? BigInt(value) : fromNumber(value);
  const [least, most] = LIMITS[field.type];
  if (whole === undefined || whole < least || whole > most) throw wrongValue(field, value);
  return whole;
}

const JSON_NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i;

/** Accepts integers in forms such as `1e3` and `5.0`. */
function fromNumber(value: unknown): bigint | undefined {
  // Number() would also accept strings such as "0x10" and "".
  if (typeof value === 'string' && !JSON_NUMBER.test(value)) return undefined;
  const number = Number(value);
  return Number.isInteger(number) ? BigInt(number) : undefined;
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function invalid(message: string): RpcError {
  return new RpcError(RpcStatus.INVALID_ARGUMENT, message);
}

const MAX_SHOWN_CHARS = 60;

function wrongValue({ name, type }: Field, value: unknown): RpcError {
  const shown = typeof value === 'object' ? 'an object or a list' : String(value);
  return invalid(`invalid value for ${type} field ${name}: ${shown.slice(0, MAX_SHOWN_CHARS)}`);
}
